/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.replication.ReplicationSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A fault that keeps one shard of the spread tenant without a leader, while producers on the other shards keep sending
 * to its queues. A leader is killed while their messages wait in the outboxes, and another while they are forwarded.
 */
final class OwnerOutageFault implements Fault {
    private final Duration length;

    OwnerOutageFault(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "owner-outage";
    }

    @Override
    public String description() {
        return "with --spread, a shard has no leader for at least " + length.toSeconds()
                + " s; leaders are killed while its messages wait in outboxes and while they are forwarded";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public boolean acceptsCompanion() {
        return false;
    }

    @Override
    public boolean needsSpreadTenant() {
        return true;
    }

    @Override
    public List<Integer> targetShards(FaultContext context) {
        return context.spreadTenant().orElseThrow().rangeShards();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var tenant = context.spreadTenant().orElseThrow();
        blockRaftPorts(context);
        context.markDisruption();
        context.awaitService();
        context.pause(length.dividedBy(2));
        restartLeader(context, tenant.home());
        tenant.forwarding().awaitService(context);
        context.pause(length.dividedBy(2));
        var waiting = waitingMessages(context, tenant);
        context.note(waiting + " messages wait in outboxes");
        if (waiting == 0) {
            throw new FaultFailure("no outbox holds a message although shard " + context.shard() + " has no leader");
        }

        context.markDisruption();
        for (var node : context.cluster().nodes()) {
            node.network().heal();
        }
        FaultWaits.until(
                context,
                FaultWaits.RECOVERY_MAX,
                "forwarding to shard " + context.shard() + " has not resumed",
                () -> waitingMessages(context, tenant) < waiting);
        restartLeader(context, context.random().nextBoolean() ? tenant.home() : context.shard());
        context.awaitHealthy();
        context.awaitService();
    }

    /** Stopping nodes would take down other shards too. */
    private static void blockRaftPorts(FaultContext context) throws Exception {
        context.markDisruption();
        for (var node : context.cluster().nodes()) {
            node.network()
                    .blockPort(ReplicationSettings.shardPort(
                            node.socketAddress(Port.RAFT).getPort(), context.shard()));
        }
        FaultWaits.require(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> "shard " + context.shard() + " still has a leader although its Raft ports are blocked",
                () -> context.cluster().nodes().stream().noneMatch(node -> node.isLeader(context.shard())));
    }

    private static void restartLeader(FaultContext context, int shard) throws Exception {
        var leader = context.cluster().awaitLeader(shard, FaultWaits.RECOVERY_MAX);
        context.note("killing %s, the leader of shard %d".formatted(leader.label(), shard));
        context.markDisruption();
        leader.kill();
        context.awaitService();
        leader.start();
    }

    /** Returns the number of messages in the outboxes of the shards other than the targeted one. */
    private static long waitingMessages(FaultContext context, SpreadTarget tenant) throws Exception {
        var waiting = 0L;
        for (int shard : tenant.shards()) {
            if (shard != context.shard()) {
                waiting += tenant.outboxMessages(context, shard);
            }
        }
        return waiting;
    }
}
