/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.control.shard.Shard;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.leadership.ReplicaLag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the gateway's route for one shard up to date, and knows whether this node's replica is ready. Not thread-safe. */
final class ShardRoute {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRoute.class);

    private final Shard shard;
    private final Gateway gateway;
    private final Readiness readiness;
    private final RoutePolicy policy;
    private final SilentMemberCheck silentMembers;
    private final String rejectionText;
    private Route route = Route.CLOSED;
    private volatile Optional<String> problem = Optional.empty();

    ShardRoute(Shard shard, Gateway gateway, RelayChecks checks, LongSupplier nanoTicker) {
        this.shard = shard;
        this.gateway = gateway;
        readiness = new Readiness(nanoTicker);
        policy = new RoutePolicy(checks, nanoTicker);
        silentMembers = new SilentMemberCheck(node -> gateway.closeRelayedFrom(shard.number(), node));
        rejectionText = "refuses JMS, AMQP, STOMP and MQTT connections" + forShard();
    }

    private String forShard() {
        return shard.number() == 0 ? "" : " for shard " + shard.name();
    }

    /** Updates the route and returns the state of the replica. */
    NodeReadiness.ReplicaState update() {
        var group = group();
        var wasInContact = readiness.isInContact();
        var isExpectedToVote = shard.hasReplica() && shard.isListed();
        readiness.update(
                group,
                shard.serving().isPresent(),
                isExpectedToVote
                        && (shard.voterView().isEmpty()
                                || shard.member()
                                        .filter(GroupMember::isReceivingSnapshot)
                                        .isPresent()));
        var next = policy.update(group.filter(view -> readiness.isInContact()));
        gateway.route(shard.number(), next);
        if (wasInContact && !readiness.isInContact()) {
            LOG.warn(
                    "This node {} and is not ready, because it {}",
                    rejectionText,
                    group.isPresent() ? "cannot reach a leader" : "does not currently take part in its cluster");
        }
        logChange(next, group);
        route = next;
        problem = policy.problem();
        // A gateway that is closed without a problem is about to open, and a load balancer should wait for that.
        if (readiness.isReady() && (!next.equals(Route.CLOSED) || problem.isPresent())) {
            return NodeReadiness.ReplicaState.READY;
        }
        return group.map(view -> !view.hasLeader()).orElse(!isExpectedToVote)
                ? NodeReadiness.ReplicaState.LEADERLESS
                : NodeReadiness.ReplicaState.CATCHING_UP;
    }

    private Optional<GroupView> group() {
        return shard.view();
    }

    private void logChange(Route next, Optional<GroupView> group) {
        if (!policy.problem().equals(problem)) {
            policy.problem().ifPresent(reason -> LOG.warn("This node {}, because {}", rejectionText, reason));
        }
        if (next instanceof Route.Relay && !next.equals(route)) {
            group.flatMap(GroupView::otherLeader)
                    .ifPresent(leader ->
                            LOG.info("Relaying client connections{} to the leader {}", forShard(), leader.label()));
        }
    }

    /** Closes the connections that vanished members relayed to this node. May be called on a thread of its own. */
    void closeConnectionsOfVanishedMembers(List<ReplicaLag> unreachable) {
        group().ifPresent(view -> {
            var nodes = new ArrayList<>(shard.lags());
            var followers = nodes.stream().map(ReplicaLag::label).toList();
            unreachable.stream()
                    .filter(node -> view.leads() && !followers.contains(node.label()))
                    .forEach(nodes::add);
            silentMembers.check(nodes, Readiness.silenceMax(view));
        });
    }

    /** Returns why this node cannot relay connections to the shard's leader. May be called on any thread. */
    Optional<String> warning() {
        return problem.map(reason -> rejectionText + ", because " + reason);
    }
}
