/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.SocketChannelEndPoint;

/**
 * Limits the number of open connections by closing the oldest connection of the client address that has the most. An
 * idle timeout is not enough, because a client can keep its connections busy without logging in.
 */
final class ConnectionEvictor implements Connection.Listener {
    private final int connectionsMax;

    /** The open connections, oldest first. */
    private final Map<EndPoint, InetAddress> open = new LinkedHashMap<>();

    private final Map<InetAddress, Integer> countByClient = new HashMap<>();

    ConnectionEvictor(int connectionsMax) {
        this.connectionsMax = connectionsMax;
    }

    /**
     * Registers a new connection. With TLS, Jetty reports two connections for each socket; only the outer one is
     * counted.
     */
    @Override
    public void onOpened(Connection connection) {
        if (connection.getEndPoint() instanceof SocketChannelEndPoint socket
                && socket.getRemoteSocketAddress() instanceof InetSocketAddress client) {
            add(socket, client.getAddress()).ifPresent(EndPoint::close);
        }
    }

    @Override
    public void onClosed(Connection connection) {
        remove(connection.getEndPoint());
    }

    /** Registers a socket and, if the limit is exceeded, returns the connection to evict. */
    private synchronized Optional<EndPoint> add(EndPoint socket, InetAddress client) {
        if (!socket.isOpen()) {
            return Optional.empty();
        }
        open.put(socket, client);
        countByClient.merge(client, 1, Integer::sum);
        if (open.size() <= connectionsMax) {
            return Optional.empty();
        }
        var most =
                countByClient.values().stream().mapToInt(count -> count).max().orElse(0);
        var evicted = open.entrySet().stream()
                .filter(entry -> countByClient.getOrDefault(entry.getValue(), 0) == most)
                .map(Map.Entry::getKey)
                .findFirst();
        evicted.ifPresent(this::remove);
        return evicted;
    }

    private synchronized void remove(EndPoint socket) {
        var client = open.remove(socket);
        if (client != null) {
            countByClient.computeIfPresent(client, (same, count) -> count == 1 ? null : count - 1);
        }
    }
}
