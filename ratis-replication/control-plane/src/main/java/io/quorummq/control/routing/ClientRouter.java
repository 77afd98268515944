/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Observes the shards on a dedicated thread, and keeps the routes of the gateway and the node's readiness up to date. */
public final class ClientRouter implements NodeService {
    /** Raft announces a new leader, but not the loss of one. */
    private static final Duration PERIOD = Duration.ofMillis(100);

    private final String self;
    private final IntSupplier shardCount;
    private final Gateway gateway;
    private final RelayPortService relayPorts;
    private final LongSupplier nanoTicker;
    private final NodeReadiness readiness;
    private final List<ShardRoute> routes = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Threads.discardingTimer("client-router", 1);
    private volatile boolean isReady;

    /**
     * Creates a router without shards.
     *
     * @param shardCount supplies the number of the cluster's shards, including those that have not been added here yet
     */
    public ClientRouter(
            String self,
            IntSupplier shardCount,
            Gateway gateway,
            RelayPortService relayPorts,
            LongSupplier nanoTicker) {
        this.self = self;
        this.shardCount = shardCount;
        this.gateway = gateway;
        this.relayPorts = relayPorts;
        this.nanoTicker = nanoTicker;
        readiness = new NodeReadiness(nanoTicker);
    }

    @Override
    public void attach(Shard shard) {
        routes.add(new ShardRoute(shard, gateway, new PromptChecks(), nanoTicker));
        updateAtNextChange(shard);
    }

    @Override
    public void start() {
        BackgroundTasks.every(timer, PERIOD, this::update);
    }

    private void updateAtNextChange(Shard shard) {
        BackgroundTasks.whenDone(shard.nextChange(), (changed, failure) -> {
            updateAtNextChange(shard);
            updateSoon();
        });
    }

    private void updateSoon() {
        BackgroundTasks.after(timer, Duration.ZERO, this::update);
    }

    /** Brings the routes and the readiness up to date before it returns. */
    public synchronized void update() {
        if (timer.isShutdown()) {
            return;
        }
        var states = new ArrayList<NodeReadiness.ReplicaState>();
        routes.forEach(route -> states.add(route.update()));
        if (shardCount.getAsInt() > states.size()) {
            states.add(NodeReadiness.ReplicaState.CATCHING_UP);
        }
        isReady = readiness.update(states) && gateway.portProblems().isEmpty();
    }

    /**
     * Returns the service that closes the connections that vanished members have relayed to this node.
     *
     * @param unreachable supplies the nodes that do not respond to this one, which counts where a node has no replica
     */
    public NodeService vanishedNodeCheck(Supplier<List<ReplicaLag>> unreachable) {
        return new NodeService() {
            @Override
            public List<PeriodicTask> periodicTasks() {
                return List.of(new PeriodicTask("close connections of vanished nodes", () -> {
                    var nodes = unreachable.get();
                    routes.forEach(route -> route.closeConnectionsOfVanishedMembers(nodes));
                }));
            }
        };
    }

    /** Returns whether this node has caught up, is in contact with a majority, and has lost none of its client ports to another program. Does not block. */
    public boolean isReady() {
        return isReady;
    }

    /** Returns why this node cannot relay connections to a leader, and why other nodes cannot relay theirs to it. */
    @Override
    public List<String> warnings() {
        return Stream.concat(
                        routes.stream().flatMap(route -> route.warning().stream()),
                        gateway.relayProblem().stream()
                                .map(reason -> "other nodes cannot relay client connections to this node: " + reason))
                .map(warning -> self + ": " + warning)
                .toList();
    }

    /** Stops accepting connections. Those that have reached an engine stay open until they are drained. */
    @Override
    public synchronized void close() {
        isReady = false;
        timer.shutdownNow();
        gateway.stopAccepting();
    }

    /** Opens a route as soon as its check has completed, because clients are waiting for it. */
    private final class PromptChecks implements RelayChecks {
        @Override
        public CompletableFuture<RelayCheck> check(Member leader) {
            var check = relayPorts.check(leader);
            BackgroundTasks.whenDone(check, (result, failure) -> updateSoon());
            return check;
        }

        @Override
        public CompletableFuture<Optional<String>> checkBlocked(Member leader, Route.Relay relay) {
            return relayPorts.checkBlocked(leader, relay);
        }
    }
}
