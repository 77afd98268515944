/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The current route and the connections that depend on it. No method blocks, so network threads may call them. */
final class Router {
    private final GatewayLimits limits;
    private final LongSupplier nanoTicker;
    private final WaitingConnections<PendingConnection> held;
    private final RelayBuffers buffers;
    private final Map<String, GatewayAcceptor> acceptors = new ConcurrentHashMap<>();
    private final Set<RelayPipe> relayed = ConcurrentHashMap.newKeySet();
    private volatile Route route = Route.CLOSED;
    private volatile @Nullable RelayClient relayClient;

    Router(GatewayLimits limits, LongSupplier nanoTicker) {
        this.limits = limits;
        this.nanoTicker = nanoTicker;
        var log = new ThrottledLog(nanoTicker);
        this.buffers = new RelayBuffers(limits.bufferedBytesMax(), log);
        this.held = new WaitingConnections<>(
                limits.heldMax(),
                GatewayLimits.HOLD_TIME_MAX,
                nanoTicker,
                connection -> {
                    log.warn(
                            "Closed the connection from {}, the oldest of {} that are in their handshake or waiting for"
                                    + " a leader. No more can be held",
                            connection.clientAddress(),
                            limits.heldMax());
                    connection.abort();
                },
                connection -> {
                    log.warn(
                            "Closed the connection from {} after {} s: {}",
                            connection.clientAddress(),
                            GatewayLimits.HOLD_TIME_MAX.toSeconds(),
                            connection.hasSpoken()
                                    ? "no leader has accepted it"
                                    : "the client has not completed its handshake");
                    connection.abort();
                });
    }

    Route route() {
        return route;
    }

    void route(Route changed) {
        route = changed;
        relayed.stream().filter(pipe -> !pipe.route().equals(changed)).forEach(RelayPipe::abort);
        dispatchHeld();
    }

    void relayWith(RelayClient client) {
        relayClient = client;
        dispatchHeld();
    }

    @Nullable
    RelayClient relayClient() {
        return relayClient;
    }

    void add(GatewayAcceptor acceptor) {
        acceptors.put(acceptor.getName(), acceptor);
        dispatchHeld();
    }

    void remove(GatewayAcceptor acceptor) {
        acceptors.remove(acceptor.getName(), acceptor);
    }

    /** Returns the acceptor to which connections are routed, or null if they are not routed to an open local engine. */
    @Nullable
    GatewayAcceptor localAcceptor(String name) {
        return route == Route.LOCAL ? acceptors.get(name) : null;
    }

    Collection<GatewayAcceptor> acceptors() {
        return acceptors.values();
    }

    void add(RelayPipe pipe) {
        relayed.add(pipe);
        if (!pipe.route().equals(route)) {
            pipe.abort();
        }
    }

    void remove(RelayPipe pipe) {
        relayed.remove(pipe);
    }

    private void dispatchHeld() {
        held.all().forEach(PendingConnection::dispatchLater);
    }

    WaitingConnections<PendingConnection> held() {
        return held;
    }

    RelayBuffers buffers() {
        return buffers;
    }

    GatewayLimits limits() {
        return limits;
    }

    LongSupplier nanoTicker() {
        return nanoTicker;
    }

    ThrottledLog newLog() {
        return new ThrottledLog(nanoTicker);
    }

    ConnectionCounts counts() {
        return new ConnectionCounts(
                acceptors().stream().mapToInt(GatewayAcceptor::localCount).sum(),
                acceptors().stream().mapToInt(GatewayAcceptor::relayedCount).sum(),
                (int) relayed.stream().filter(RelayPipe::isOpen).count(),
                held.size());
    }
}
