/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The tables in which Linux lists the TCP sockets of this network namespace. A search reads them up to its result. */
enum SocketTable {
    /** Also has the IPv4 sockets of Java, under mapped addresses. */
    IPV6("tcp6", 16),
    IPV4("tcp", 4);

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final String LISTENING = "0A";
    private static final int UID_COLUMN = 7;
    private static final int INODE_COLUMN = 9;

    /** The kernel can skip a row while other sockets close. */
    private static final int SEARCHES_MAX = 3;

    @SuppressWarnings("ImmutableEnumChecker") // Paths are immutable.
    private final Path file;

    private final int addressBytes;

    /** An open socket, which its inode identifies. */
    record Entry(SocketTable table, String addresses, long uid, long inode) {
        boolean isStillOpen() throws IOException {
            for (var search = 0; search < SEARCHES_MAX; search++) {
                if (table.find(List.of(addresses), row -> true).equals(Optional.of(this))) {
                    return true;
                }
            }
            return false;
        }
    }

    SocketTable(String name, int addressBytes) {
        this.file = Path.of("/proc/self/net", name);
        this.addressBytes = addressBytes;
    }

    static boolean isAvailable() {
        return Files.exists(IPV4.file);
    }

    /** Returns the socket at the remote end of a connection, unless it has been closed or has not been accepted. */
    static Optional<Entry> peerOf(InetSocketAddress local, InetSocketAddress remote) throws IOException {
        for (var search = 0; search < SEARCHES_MAX; search++) {
            for (var table : values()) {
                var found = table.find(List.of(table.format(remote) + " " + table.format(local)), row -> true);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the socket that would accept a connection to the address. The order is that of the kernel's choice. */
    static Optional<Entry> listenerAt(InetSocketAddress address) throws IOException {
        var port = address.getPort();
        var anyIpv4 = new InetSocketAddress("0.0.0.0", port);
        for (var search = 0; search < SEARCHES_MAX; search++) {
            // Linux lists the listeners first, but its emulations may not.
            var readsAll = search > 0;
            var found = IPV6.findListener(readsAll, IPV6.format(address));
            if (found.isEmpty() && address.getAddress() instanceof Inet4Address) {
                found = IPV4.findListener(readsAll, IPV4.format(address), IPV4.format(anyIpv4));
            }
            if (found.isEmpty()) {
                found = IPV6.findListener(readsAll, IPV6.format(anyIpv4), IPV6.unspecified(port));
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<Entry> findListener(boolean readsAll, String... addresses) throws IOException {
        var listening = " " + unspecified(0) + " " + LISTENING;
        return find(
                Stream.of(addresses).map(address -> address + listening).toList(),
                row -> readsAll || row.contains(listening));
    }

    private Optional<Entry> find(List<String> patterns, Predicate<String> continues) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (var rows = Files.newBufferedReader(file)) {
            var unusedHeading = rows.readLine();
            for (var row = rows.readLine(); row != null && continues.test(row); row = rows.readLine()) {
                var pattern = patterns.stream().filter(row::contains).findFirst();
                if (pattern.isPresent()) {
                    var columns = row.strip().split(" +", -1);
                    var inode = Long.parseLong(columns[INODE_COLUMN]);
                    // A socket that no process holds has no inode, and can appear to belong to root.
                    if (inode != 0) {
                        return Optional.of(new Entry(this, pattern.get(), Long.parseLong(columns[UID_COLUMN]), inode));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private String unspecified(int port) {
        return "00".repeat(addressBytes) + ":" + HEX.toHexDigits((short) port);
    }

    /** The kernel prints an address as 32-bit numbers in the byte order of the processor. */
    private String format(InetSocketAddress address) {
        var bytes = address.getAddress().getAddress();
        var words = ByteBuffer.allocate(Math.max(addressBytes, bytes.length));
        if (bytes.length < addressBytes) {
            words.putLong(0).putInt(0xFFFF);
        }
        words.put(bytes).flip().order(ByteOrder.nativeOrder());
        var text = new StringBuilder();
        while (words.hasRemaining()) {
            text.append(HEX.toHexDigits(words.getInt()));
        }
        return text + ":" + HEX.toHexDigits((short) address.getPort());
    }
}
