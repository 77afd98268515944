/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.routing;

import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.node.shard.Shard;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes a shard on a dedicated thread, and keeps the route of the gateway and the node's readiness up to date. */
public final class ClientRouter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRouter.class);

    /** Raft announces a new leader, but not the loss of one. */
    private static final Duration PERIOD = Duration.ofMillis(100);

    private static final String REFUSES = "refuses JMS, AMQP, STOMP and MQTT connections";

    private final Shard shard;
    private final Gateway gateway;
    private final RelayPortService relayPorts;
    private final Readiness readiness;
    private final RoutePolicy policy;
    private final SilentMemberCheck silentMembers;
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            1, new DaemonThreadFactory("client-router"), new ThreadPoolExecutor.DiscardPolicy());
    private Route route = Route.CLOSED;
    private volatile Optional<String> problem = Optional.empty();
    private volatile boolean isReady;

    public ClientRouter(Shard shard, Gateway gateway, RelayPortService relayPorts, LongSupplier nanoTicker) {
        this.shard = shard;
        this.gateway = gateway;
        this.relayPorts = relayPorts;
        readiness = new Readiness(nanoTicker);
        policy = new RoutePolicy(this::check, nanoTicker);
        silentMembers = new SilentMemberCheck(gateway::closeRelayedFrom);
    }

    /** Starts observing. The shard need not be open yet. */
    public void start() {
        BackgroundTasks.every(timer, PERIOD, this::update);
        updateAtNextChange();
    }

    private void updateAtNextChange() {
        BackgroundTasks.whenDone(shard.nextChange(), (changed, failure) -> {
            updateAtNextChange();
            updateSoon();
        });
    }

    private CompletableFuture<RelayCheck> check(Member leader) {
        var check = relayPorts.check(leader);
        BackgroundTasks.whenDone(check, (result, failure) -> updateSoon());
        return check;
    }

    private void updateSoon() {
        BackgroundTasks.after(timer, Duration.ZERO, this::update);
    }

    /** Brings the route and the readiness up to date before it returns. */
    public synchronized void update() {
        if (timer.isShutdown()) {
            return;
        }
        var group = group();
        var wasInContact = readiness.isInContact();
        readiness.update(
                group,
                shard.serving().isPresent(),
                shard.member().filter(RaftMember::isReceivingSnapshot).isPresent());
        var next = policy.update(group.filter(view -> readiness.isInContact()));
        gateway.route(next);
        if (wasInContact && !readiness.isInContact()) {
            LOG.warn(
                    "This node {} and is not ready, because it {}",
                    REFUSES,
                    group.isPresent() ? "cannot reach a leader" : "does not currently take part in its cluster");
        }
        logChange(next, group);
        route = next;
        problem = policy.problem();
        // A gateway that is closed without a problem is about to open, and a load balancer should wait for that.
        isReady = readiness.isReady()
                && gateway.portProblems().isEmpty()
                && (!next.equals(Route.CLOSED) || problem.isPresent());
    }

    private Optional<GroupView> group() {
        return shard.member().flatMap(RaftMember::view);
    }

    private void logChange(Route next, Optional<GroupView> group) {
        if (!policy.problem().equals(problem)) {
            policy.problem().ifPresent(reason -> LOG.warn("This node {}, because {}", REFUSES, reason));
        }
        if (next instanceof Route.Relay && !next.equals(route)) {
            group.flatMap(GroupView::otherLeader)
                    .ifPresent(leader -> LOG.info("Relaying client connections to the leader {}", leader.label()));
        }
    }

    /** Closes the connections that vanished members relayed to this node. Must be called about once per second. */
    public void closeConnectionsOfVanishedMembers() {
        group().ifPresent(view -> silentMembers.check(shard.lags(), Readiness.silenceMax(view)));
    }

    /** Returns whether this node has caught up, is in contact with a majority, and has lost none of its client ports to another program. Does not block. */
    public boolean isReady() {
        return isReady;
    }

    /** Returns why this node cannot relay connections to the leader, and why other nodes cannot relay theirs to it. */
    public List<String> warnings() {
        return Stream.of(
                        problem.map(reason -> REFUSES + ", because " + reason),
                        gateway.relayProblem()
                                .map(reason -> "other nodes cannot relay client connections to this node: " + reason))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Stops accepting and relaying connections. Connections to this node's engine stay open until it stops. */
    @Override
    public synchronized void close() {
        isReady = false;
        timer.shutdownNow();
        gateway.route(Route.CLOSED);
    }
}
