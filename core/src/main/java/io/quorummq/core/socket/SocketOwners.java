/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Protects connections without TLS from the other users of this machine. It trusts root, the user of this process and
 * the owner of its instance directory, who can all read the instance's secrets anyway. Like the process' own user, that
 * applies to the whole process. Only Linux names the owners of sockets, so nothing is checked elsewhere.
 */
public final class SocketOwners {
    private static final boolean IS_SUPPORTED = SocketTable.isAvailable();
    private static final Set<Long> INSTANCE_OWNERS = ConcurrentHashMap.newKeySet();

    private SocketOwners() {}

    /** Trusts the owner of an instance directory that this process uses. */
    public static void trustOwnerOf(Path directory) {
        try {
            if (IS_SUPPORTED) {
                INSTANCE_OWNERS.add(Integer.toUnsignedLong((Integer) Files.getAttribute(directory, "unix:uid")));
            }
        } catch (IOException e) {
            // The caller reports a directory that cannot be read.
        }
    }

    /**
     * Fails unless a trusted user holds the other end of a connection, if either end is on loopback. A client must have
     * received something, because a connection has no owner until it is accepted.
     */
    public static void requireTrustedPeer(@Nullable SocketAddress local, @Nullable SocketAddress remote)
            throws IOException {
        if (!(local instanceof InetSocketAddress own && remote instanceof InetSocketAddress other)) {
            throw new ConnectException("the connection is closed");
        }
        if (IS_SUPPORTED
                && (own.getAddress().isLoopbackAddress() || other.getAddress().isLoopbackAddress())) {
            requireTrusted(
                    SocketTable.peerOf(own, other)
                            .orElseThrow(() -> new ConnectException("no local process holds " + text(other))),
                    other);
        }
    }

    /**
     * Fails unless a trusted user listens at the address, if it belongs to this machine. Call it before connecting, and
     * {@link Listener#requireUnchanged} before sending. Unlike {@link #requireTrustedPeer}, this needs no response.
     */
    public static Listener requireTrustedListener(InetSocketAddress address) throws IOException {
        if (!IS_SUPPORTED || !isLocal(address)) {
            return () -> {};
        }
        var found = SocketTable.listenerAt(address).orElseThrow(() -> new ConnectException("Connection refused"));
        requireTrusted(found, address);
        return () -> {
            if (!found.isStillOpen()) {
                throw new ConnectException(text(address) + " was closed while connecting");
            }
        };
    }

    /** Returns whether a connection to the address stays on this machine. */
    public static boolean isLocal(InetSocketAddress address) throws IOException {
        var host = address.getAddress();
        return host != null
                && (host.isLoopbackAddress()
                        || host.isAnyLocalAddress()
                        || NetworkInterface.getByInetAddress(host) != null);
    }

    private static void requireTrusted(SocketTable.Entry socket, InetSocketAddress address) throws IOException {
        if (socket.uid() != 0 && !INSTANCE_OWNERS.contains(socket.uid()) && !isOwnUser(socket.uid())) {
            throw new UntrustedUserException(text(address) + " belongs to the operating system user " + socket.uid()
                    + "; allowed without TLS: the owner of the instance directory, the user of this process and root");
        }
    }

    private static boolean isOwnUser(long uid) throws IOException {
        // The last number of the line is the user that owns new files and sockets.
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .anyMatch(line -> line.startsWith("Uid:") && line.strip().endsWith("\t" + uid));
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    /** Another user holds the other end of a connection, on which nothing has been sent or accepted. */
    public static final class UntrustedUserException extends ConnectException {
        private static final long serialVersionUID = 1;

        UntrustedUserException(String message) {
            super(message);
        }
    }

    /** A trusted listener. If it is still open after a connection was established, it has received that connection. */
    @FunctionalInterface
    public interface Listener {
        void requireUnchanged() throws IOException;
    }
}
