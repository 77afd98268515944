/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.memory.SocketMemory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The routes of all shards and the connections that wait for them. No method blocks, so network threads may call them. */
final class Router {
    private final GatewayLimits limits;
    private final LongSupplier nanoTicker;
    private final WaitingConnections<PendingConnection> held;
    private final WaitingConnections<LoginReader> awaitingLogin;
    private final WaitingConnections<LoginReader> idle;
    private final WaitingConnections<LoginReader> overdue;
    private final AtomicInteger anonymousTurns = new AtomicInteger();
    private final SocketMemory buffers;
    private final List<ShardRouter> shards = IntStream.range(0, LoginRouting.SHARDS_MAX)
            .mapToObj(number -> new ShardRouter(number, this::dispatchHeld))
            .toList();
    private volatile @Nullable LoginRouting logins;
    private volatile @Nullable RelayClient relayClient;

    Router(GatewayLimits limits, LongSupplier nanoTicker) {
        this.limits = limits;
        this.nanoTicker = nanoTicker;
        var log = new ThrottledLog(nanoTicker);
        this.buffers = new SocketMemory("a tenth of the heap for relayed data", limits.bufferedBytesMax(), nanoTicker);
        // These connections are also held, which limits their number.
        this.awaitingLogin = new WaitingConnections<>(
                Integer.MAX_VALUE,
                GatewayLimits.LOGIN_TIME_MAX,
                nanoTicker,
                LoginReader::loginIsLate,
                LoginReader::loginIsLate);
        this.overdue = new WaitingConnections<>(
                Integer.MAX_VALUE,
                Duration.ZERO,
                nanoTicker,
                LoginReader::routeAsAnonymous,
                LoginReader::routeAsAnonymous);
        this.idle = new WaitingConnections<>(
                limits.idleMax(), GatewayLimits.IDLE_SILENCE_MAX, nanoTicker, LoginReader::giveUp, LoginReader::giveUp);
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

    ShardRouter shard(int number) {
        if (number < 0 || number >= shards.size()) {
            throw new IllegalArgumentException("shard is " + number + "; allowed: 0 to " + (shards.size() - 1));
        }
        return shards.get(number);
    }

    Optional<ShardRouter> shardNamed(String relayName) {
        return shards.stream()
                .filter(shard -> shard.relayName().equals(relayName))
                .findAny();
    }

    /** Returns all possible shards. Those that do not exist have the route {@link Route#CLOSED}. */
    List<ShardRouter> shards() {
        return shards;
    }

    /** Returns whether the routes of all shards are {@link Route#CLOSED}. */
    @SuppressWarnings("ReferenceEquality")
    boolean isClosed() {
        return shards.stream().allMatch(shard -> shard.route() == Route.CLOSED);
    }

    void routeByLogin(LoginRouting routing) {
        logins = routing;
    }

    /** Returns null while there is only one shard. */
    @Nullable
    LoginRouting loginRouting() {
        var routing = logins;
        return routing != null && routing.shardCount() > 1 ? routing : null;
    }

    void relayWith(RelayClient client) {
        relayClient = client;
        dispatchHeld();
    }

    @Nullable
    RelayClient relayClient() {
        return relayClient;
    }

    private void dispatchHeld() {
        held.all().forEach(PendingConnection::dispatchLater);
        idle.all().forEach(reader -> reader.connection().dispatchLater());
    }

    WaitingConnections<PendingConnection> held() {
        return held;
    }

    /** Returns the held connections whose login is being read. */
    WaitingConnections<LoginReader> awaitingLogin() {
        return awaitingLogin;
    }

    /** Returns the connections whose login is late, and that send heartbeats. They are not among the held ones. */
    WaitingConnections<LoginReader> idle() {
        return idle;
    }

    /** Returns the held connections that have not logged in in time, and wait for their turn to be routed as anonymous. */
    WaitingConnections<LoginReader> overdue() {
        return overdue;
    }

    /** Returns whether another overdue connection may be routed in this second. */
    boolean takeAnonymousTurn() {
        return anonymousTurns.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    /** Passes on the overdue connections whose turn has come. Must be called once per second. */
    void passOnOverdue() {
        var max = GatewayLimits.OVERDUE_LOGINS_PER_SECOND;
        anonymousTurns.set(Math.max(0, max - overdue.size()));
        overdue.closeExpired(max);
    }

    SocketMemory buffers() {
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
        var acceptors =
                shards.stream().flatMap(shard -> shard.acceptors().stream()).toList();
        return new ConnectionCounts(
                acceptors.stream().mapToInt(LocalAcceptor::localCount).sum(),
                acceptors.stream().mapToInt(LocalAcceptor::relayedCount).sum(),
                shards.stream().mapToInt(ShardRouter::openRelayCount).sum(),
                held.size() + idle.size());
    }
}
