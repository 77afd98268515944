/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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

    /** A connection as its local end sees it. */
    record Connection(InetSocketAddress local, InetSocketAddress remote) {}

    /** An open socket, which its inode identifies. */
    record Entry(SocketTable table, String addresses, long uid, long inode) {
        boolean isStillOpen() throws IOException {
            for (var search = 0; search < SEARCHES_MAX; search++) {
                if (table.find(Set.of(addresses), 1, false).containsValue(this)) {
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

    /** Returns the sockets at the remote ends of connections, except those that are closed or not yet accepted. */
    static Map<Connection, Entry> peersOf(Collection<Connection> connections) throws IOException {
        var found = new HashMap<Connection, Entry>();
        for (var search = 0; search < SEARCHES_MAX; search++) {
            for (var table : values()) {
                var missing = new HashMap<String, Connection>();
                connections.stream()
                        .filter(connection -> !found.containsKey(connection))
                        .forEach(connection -> missing.put(
                                table.format(connection.remote()) + " " + table.format(connection.local()),
                                connection));
                table.find(missing.keySet(), missing.size(), false)
                        .forEach(
                                (addresses, entry) -> found.put(Objects.requireNonNull(missing.get(addresses)), entry));
            }
        }
        return found;
    }

    /**
     * Returns the socket that would accept a connection to the address. The order is that of the kernel's choice.
     *
     * @param readsAll false to read only the listeners at the top of the tables. Linux lists all of them there, but its
     *     emulations may not.
     */
    static Optional<Entry> listenerAt(InetSocketAddress address, boolean readsAll) throws IOException {
        var port = address.getPort();
        var anyIpv4 = new InetSocketAddress("0.0.0.0", port);
        for (var search = 0; search < SEARCHES_MAX; search++) {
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
        var wanted = Stream.of(addresses)
                .map(address -> address + " " + unspecified(0))
                .collect(Collectors.toSet());
        return find(wanted, 1, !readsAll).values().stream().findFirst();
    }

    /** Reads until it has found {@code count} sockets, and returns them by their local and remote address. */
    private Map<String, Entry> find(Set<String> wanted, int count, boolean endsAfterListeners) throws IOException {
        var found = new HashMap<String, Entry>();
        if (count == 0 || !Files.exists(file)) {
            return found;
        }
        var length = 2 * unspecified(0).length() + 1;
        try (var rows = Files.newBufferedReader(file)) {
            var unusedHeading = rows.readLine();
            for (String row; found.size() < count && (row = rows.readLine()) != null; ) {
                var start = row.indexOf(": ") + 2;
                if (endsAfterListeners && !row.startsWith(LISTENING, start + length + 1)) {
                    break;
                }
                var addresses = row.substring(start, start + length);
                if (wanted.contains(addresses)) {
                    var columns = row.strip().split(" +", -1);
                    var inode = Long.parseLong(columns[INODE_COLUMN]);
                    // A socket that no process holds has no inode, and can appear to belong to root.
                    if (inode != 0) {
                        found.put(addresses, new Entry(this, addresses, Long.parseLong(columns[UID_COLUMN]), inode));
                    }
                }
            }
        }
        return found;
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
