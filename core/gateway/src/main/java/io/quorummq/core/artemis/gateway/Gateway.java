/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.artemis.tls.AcceptorTls;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the ports of the TCP acceptors in {@code broker.xml} from the start of a node to its stop, and treats their
 * connections as the current {@link Route} of their shard says. TLS and the PROXY protocol end here. The class is thread-safe.
 */
public final class Gateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DRAIN_POLL_PERIOD = Duration.ofMillis(5);
    private static final int STOP_SECONDS_MAX = 3;

    private final Map<String, ClientPort> ports = new LinkedHashMap<>();
    private final Network network;
    private final Router router;
    private final Duration drainTimeout;
    private final ScheduledExecutorService timer = Threads.timer("gateway-timer");
    private volatile @Nullable RelayPort relayPort;
    private boolean isStopping;
    private boolean isClosed;

    /** Creates a gateway in which every shard has the route {@link Route#CLOSED}. This binds no port. */
    public Gateway(GatewaySettings settings, LongSupplier nanoTicker) {
        network = new Network(settings.acceptors().stream().allMatch(AcceptorSettings::allowsEpoll));
        drainTimeout = settings.drainTimeout();
        router = new Router(GatewayLimits.of(settings.budget(), settings.readPauseMax()), nanoTicker);
        settings.acceptors()
                .forEach(acceptor ->
                        ports.put(acceptor.name(), new ClientPort(acceptor, network, router, InstantSource.system())));
        BackgroundTasks.every(timer, CHECK_INTERVAL, this::check);
    }

    /** Sets the route of shard 0. */
    public void route(Route route) {
        route(0, route);
    }

    /**
     * Sets the route of a shard, and returns when the ports have been opened or closed. They are closed while the routes
     * of all shards are {@link Route#CLOSED}. A new route closes the shard's connections that were relayed to another
     * node, but never those of a local engine. An equal route has no effect. A port that cannot be bound is retried every
     * second and reported by {@link #portProblems}.
     */
    @SuppressWarnings("ReferenceEquality")
    public synchronized void route(int shard, Route route) {
        var changed = router.shard(shard);
        if (isClosed || isStopping || route.equals(changed.route())) {
            return;
        }
        if (router.shards().stream().allMatch(each -> (each == changed ? route : each.route()) == Route.CLOSED)) {
            // Clients reconnect at once when they are disconnected, and must then be refused.
            closeClientPorts();
        }
        changed.route(route);
        updateListeners();
    }

    private void closeClientPorts() {
        ports.values().forEach(port -> port.listener().close());
    }

    /** Routes new connections to the shard of their login. Until this is called, they all go to shard 0. */
    public void routeByLogin(LoginRouting routing) {
        router.routeByLogin(routing);
    }

    /**
     * Opens the relay port, and lets this gateway relay to other members. A failure is logged, reported by
     * {@link #relayProblem} and retried every second. Only the first call has an effect.
     */
    public synchronized void openRelayPort(RelaySettings settings) {
        if (!isClosed && relayPort == null) {
            router.relayWith(new RelayClient(settings, network));
            relayPort = new RelayPort(settings, Map.copyOf(ports), network, router);
            updateListeners();
        }
    }

    /** Returns the number of the relay port while it is open. */
    public OptionalInt relayPort() {
        var relay = relayPort;
        return relay != null && relay.listener().isOpen() ? relay.listener().port() : OptionalInt.empty();
    }

    /** Returns why the relay port is not open although {@link #openRelayPort} was called. */
    public Optional<String> relayProblem() {
        return Optional.ofNullable(relayPort).flatMap(relay -> relay.listener().problem());
    }

    /**
     * Tests whether a relay port is reachable and accepts this node as a member, whatever the route of that node. The
     * result arrives within 3 s, and is empty on success or else the reason. The future never fails.
     */
    public CompletableFuture<Optional<String>> probe(String host, int port) {
        var client = router.relayClient();
        return client == null
                ? CompletableFuture.completedFuture(Optional.of("this node has no relay settings"))
                : client.probe(new Route.Relay(host, port));
    }

    /**
     * Closes the connections that the given node relays to a shard's local engine, which releases the messages that their
     * clients have prefetched. Meant for a node that has stopped responding, and cheap enough to be called repeatedly.
     */
    public void closeRelayedFrom(int shard, String nodeId) {
        var closed = router.shard(shard).acceptors().stream()
                .mapToInt(acceptor -> acceptor.closeRelayedFrom(nodeId))
                .sum();
        if (closed > 0) {
            LOG.warn("Closed {} client connections that node {} relayed, because it does not respond", closed, nodeId);
        }
    }

    /** Returns the places at which the engine of a shard receives the connections of each port. */
    public List<AcceptorSlot> slots(int shard) {
        return ports.values().stream()
                .map(port ->
                        new AcceptorSlot(port, router.shard(shard), network.usesEpoll(), this::updateListenersSoon))
                .toList();
    }

    /** Returns the TLS material of the acceptors that use TLS. The caller checks it for changed files. */
    public List<AcceptorTls> tls() {
        return ports.values().stream()
                .flatMap(port -> port.settings().tls().stream())
                .toList();
    }

    /** Returns the port of an acceptor once it has been bound. A port that the system chose keeps its number. */
    public OptionalInt port(String acceptor) {
        var port = ports.get(acceptor);
        return port == null ? OptionalInt.empty() : port.listener().port();
    }

    /** Returns whether any client port is open. */
    public boolean isListening() {
        return ports.values().stream().anyMatch(port -> port.listener().isOpen());
    }

    /** Describes each client port that should be open but cannot be bound. */
    public List<String> portProblems() {
        return ports.values().stream()
                .flatMap(port -> port.listener().problem().stream())
                .toList();
    }

    public ConnectionCounts connections() {
        return router.counts();
    }

    /** Returns the memory used by relayed data that its receivers have not yet accepted. */
    public long bufferedBytes() {
        return router.buffers().bytes();
    }

    /** Returns how many connections were closed so far because they were held for too long or exceeded a limit. */
    public long droppedConnections() {
        var relay = relayPort;
        return router.held().dropped()
                + router.buffers().closures()
                + (relay == null ? 0 : relay.unauthenticated().dropped());
    }

    private void check() {
        router.passOnOverdue();
        router.awaitingLogin().closeExpired();
        router.idle().closeExpired();
        router.held().closeExpired();
        router.buffers().review();
        var relay = relayPort;
        if (relay != null) {
            relay.unauthenticated().closeExpired();
            relay.listener().recheck();
        }
        ports.values().forEach(port -> port.listener().recheck());
        updateListeners();
    }

    /** Does not wait, because the caller holds locks of the engine. */
    private void updateListenersSoon() {
        try {
            timer.execute(this::updateListeners);
        } catch (RejectedExecutionException closed) {
            LOG.debug("The gateway has already been closed", closed);
        }
    }

    private synchronized void updateListeners() {
        var wanted = new ArrayList<PortListener>();
        for (var port : ports.values()) {
            if (port.shouldListen()) {
                wanted.add(port.listener());
            } else {
                port.listener().close();
            }
        }
        var relay = relayPort;
        if (relay != null) {
            wanted.add(relay.listener());
        }
        wanted.removeIf(listener -> !listener.canOpen());
        if (!isClosed && !wanted.isEmpty()) {
            var reservation = FileDescriptorReservation.reserve();
            try {
                wanted.forEach(PortListener::open);
            } finally {
                reservation.release();
            }
        }
    }

    /** Starts to drain the connections that the given node relays to a shard's local engine, because that node is stopping. */
    public void drainRelayedFrom(int shard, String nodeId) {
        router.shard(shard).acceptors().forEach(acceptor -> acceptor.drainRelayedFrom(nodeId));
    }

    /** Closes the client ports for good. Connections that have reached an engine, here or on another node, stay open. */
    public synchronized void stopAccepting() {
        isStopping = true;
        closeClientPorts();
        router.shards().forEach(ShardRouter::stopAccepting);
    }

    /**
     * Stops accepting connections, and waits up to the drain timeout for the relayed ones to end.
     *
     * @param askLeader makes the leader of a shard call {@link #drainRelayedFrom}; if it fails, that shard is not waited for
     */
    public void drainRelays(IntFunction<CompletableFuture<?>> askLeader) {
        stopAccepting();
        var requests = new LinkedHashMap<ShardRouter, CompletableFuture<?>>();
        for (var number = 0; number < router.shards().size(); number++) {
            if (router.shard(number).hasRelays()) {
                requests.put(router.shard(number), askLeader.apply(number));
            }
        }
        try {
            Poller.SYSTEM.until(
                    drainTimeout,
                    DRAIN_POLL_PERIOD,
                    () -> requests.entrySet().stream()
                            .allMatch(request -> !request.getKey().hasRelays()
                                    || request.getValue().isCompletedExceptionally()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        router.shards().forEach(shard -> shard.route(Route.CLOSED));
    }

    /** Closes all ports, and all connections except those of the local engines. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        closeClientPorts();
        router.shards().forEach(shard -> shard.route(Route.CLOSED));
        isClosed = true;
        timer.shutdownNow();
        var relay = relayPort;
        if (relay != null) {
            relay.listener().close();
        }
        network.close(Duration.ofSeconds(STOP_SECONDS_MAX));
    }
}
