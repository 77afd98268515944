/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import io.quorummq.core.socket.SocketTable.Connection;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Protects connections without TLS from the other users of this machine. It trusts root, the user of this process and
 * the owner of its instance directory, who can all read the instance's secrets anyway. Like the process' own user, that
 * applies to the whole process. Only Linux names the owners of sockets, so elsewhere a listener must be in {@link OpenPorts}.
 */
public final class SocketOwners {
    private static final boolean IS_SUPPORTED = SocketTable.isAvailable();
    private static final Set<Long> INSTANCE_OWNERS = ConcurrentHashMap.newKeySet();
    private static final Set<Path> OPEN_PORTS = ConcurrentHashMap.newKeySet();
    private static final Set<InetSocketAddress> REFUSING = ConcurrentHashMap.newKeySet();
    private static final int REFUSING_MAX = 100;
    private static final int PROBE_MILLIS_MAX = 1000;
    private static final BlockingQueue<PeerCheck> WAITING = new LinkedBlockingQueue<>();
    private static final Executor SEARCHES = Threads.onDemand("socket-owners", 1, Duration.ofMillis(100));

    private SocketOwners() {}

    /** Returns whether this system names the owners of sockets. If not, nodes need certificates. */
    public static boolean isSupported() {
        return IS_SUPPORTED;
    }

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

    /** Trusts the {@link OpenPorts} of an instance directory whose key this process uses. */
    public static void trustPortsIn(Path file) {
        OPEN_PORTS.add(file);
    }

    /**
     * Fails unless a trusted user holds the other end of a connection, if either end is on loopback. A client must have
     * received something, because a connection has no owner until it is accepted.
     */
    public static void requireTrustedPeer(@Nullable SocketAddress local, @Nullable SocketAddress remote)
            throws IOException {
        var connection = connectionOf(local, remote);
        if (isChecked(connection)) {
            requireTrustedPeer(connection, SocketTable.peersOf(List.of(connection)));
        }
    }

    /**
     * Works like {@link #requireTrustedPeer} without blocking. A search can read every socket of the machine, so one
     * thread searches for all waiting connections at once.
     */
    public static CompletableFuture<Void> checkPeer(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        try {
            var check = new PeerCheck(connectionOf(local, remote), new CompletableFuture<>());
            if (isChecked(check.connection())) {
                WAITING.add(check);
                SEARCHES.execute(SocketOwners::checkWaitingPeers);
            } else {
                check.result().complete(null);
            }
            return check.result();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void checkWaitingPeers() {
        var checks = new ArrayList<PeerCheck>();
        WAITING.drainTo(checks);
        try {
            var peers = SocketTable.peersOf(
                    checks.stream().map(PeerCheck::connection).toList());
            for (var check : checks) {
                try {
                    requireTrustedPeer(check.connection(), peers);
                    check.result().complete(null);
                } catch (IOException e) {
                    check.result().completeExceptionally(e);
                }
            }
        } catch (IOException | RuntimeException e) {
            checks.forEach(check -> check.result().completeExceptionally(e));
        }
    }

    private static Connection connectionOf(@Nullable SocketAddress local, @Nullable SocketAddress remote)
            throws IOException {
        if (local instanceof InetSocketAddress own && remote instanceof InetSocketAddress other) {
            return new Connection(own, other);
        }
        throw new ConnectException("the connection is closed");
    }

    private static boolean isChecked(Connection connection) {
        return IS_SUPPORTED
                && (connection.local().getAddress().isLoopbackAddress()
                        || connection.remote().getAddress().isLoopbackAddress());
    }

    private static void requireTrustedPeer(Connection connection, Map<Connection, SocketTable.Entry> peers)
            throws IOException {
        var peer = peers.get(connection);
        if (peer == null) {
            throw new ConnectException("no local process holds " + text(connection.remote()));
        }
        requireTrusted(peer, connection.remote());
    }

    /**
     * Fails unless a trusted user listens at the address, if it belongs to this machine. Call it before connecting, and
     * {@link Listener#requireUnchanged} before sending. Unlike {@link #requireTrustedPeer}, this needs no response.
     */
    public static Listener requireTrustedListener(InetSocketAddress address) throws IOException {
        if (!isLocal(address)) {
            return () -> {};
        }
        if (!IS_SUPPORTED) {
            return OpenPorts.requireListener(OPEN_PORTS, address);
        }
        var found = listenerAt(address);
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

    /** Avoids searching in vain, which is slow, because every client tries the port of a failed leader. */
    private static SocketTable.Entry listenerAt(InetSocketAddress address) throws IOException {
        if (REFUSING.contains(address)) {
            requireAccepting(address);
        }
        var found = SocketTable.listenerAt(address, false);
        if (found.isPresent()) {
            return found.get();
        }
        requireAccepting(address);
        return SocketTable.listenerAt(address, true)
                .orElseThrow(() -> new ConnectException(text(address) + " is forwarded to a process whose user is"
                        + " unknown. Run the command where the node runs, or set QUORUMMQ_SECRET_ID and"
                        + " QUORUMMQ_SECRET_KEY instead of using the instance directory"));
    }

    private static void requireAccepting(InetSocketAddress address) throws IOException {
        try (var probe = new Socket(Proxy.NO_PROXY)) {
            probe.connect(address, PROBE_MILLIS_MAX);
            REFUSING.remove(address);
        } catch (SocketTimeoutException e) {
            throw new ConnectException("Connection timed out");
        } catch (ConnectException e) {
            if (REFUSING.size() >= REFUSING_MAX) {
                REFUSING.clear();
            }
            REFUSING.add(address);
            throw e;
        }
    }

    private static void requireTrusted(SocketTable.Entry socket, InetSocketAddress address) throws IOException {
        var uid = socket.uid();
        var isTrusted = uid == 0 || INSTANCE_OWNERS.contains(uid) || LocalUsers.isOwn(uid);
        if (!isTrusted || (LocalUsers.isAmbiguous(uid) && !LocalUsers.canInspectHolderOf(socket.inode()))) {
            throw new UntrustedUserException(text(address) + " belongs to the operating system user " + uid
                    + "; allowed without TLS: the owner of the instance directory, the user of this process and root."
                    + " Run all nodes of the cluster as one user, and commands as that user or as root");
        }
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    private record PeerCheck(Connection connection, CompletableFuture<Void> result) {}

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
