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
    public List<Integer> targetShards(FaultContext ground) {
        return ground.spreadTenant().orElseThrow().rangeShards();
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var tenant = ground.spreadTenant().orElseThrow();
        blockRaftPorts(ground);
        ground.markDisruption();
        ground.awaitService();
        ground.pause(length.dividedBy(2));
        restartLeader(ground, tenant.home());
        tenant.forwarding().awaitService(ground);
        ground.pause(length.dividedBy(2));
        var waiting = waitingMessages(ground, tenant);
        ground.note(waiting + " messages wait in outboxes");
        if (waiting == 0) {
            throw new FaultFailure("no outbox holds a message although shard " + ground.shard() + " has no leader");
        }

        ground.markDisruption();
        for (var node : ground.cluster().nodes()) {
            node.network().heal();
        }
        FaultWaits.until(
                ground,
                FaultWaits.WHOLE_MAX,
                "forwarding to shard " + ground.shard() + " has not resumed",
                () -> waitingMessages(ground, tenant) < waiting);
        restartLeader(ground, ground.random().nextBoolean() ? tenant.home() : ground.shard());
        ground.awaitHealthy();
        ground.awaitService();
    }

    /** Stopping nodes would take down other shards too. */
    private static void blockRaftPorts(FaultContext ground) throws Exception {
        ground.markDisruption();
        for (var node : ground.cluster().nodes()) {
            node.network()
                    .blockPort(ReplicationSettings.shardPort(
                            node.socketAddress(Port.RAFT).getPort(), ground.shard()));
        }
        FaultWaits.require(
                ground,
                FaultWaits.WHOLE_MAX,
                () -> "shard " + ground.shard() + " still has a leader although its Raft ports are blocked",
                () -> ground.cluster().nodes().stream().noneMatch(node -> node.isLeader(ground.shard())));
    }

    private static void restartLeader(FaultContext ground, int shard) throws Exception {
        var leader = ground.cluster().awaitLeader(shard, FaultWaits.WHOLE_MAX);
        ground.note("killing %s, the leader of shard %d".formatted(leader.label(), shard));
        ground.markDisruption();
        leader.kill();
        ground.awaitService();
        leader.start();
    }

    /** Returns the number of messages in the outboxes of the shards other than the targeted one. */
    private static long waitingMessages(FaultContext ground, SpreadTarget tenant) throws Exception {
        var waiting = 0L;
        for (int shard : tenant.shards()) {
            if (shard != ground.shard()) {
                waiting += tenant.outboxMessages(ground, shard);
            }
        }
        return waiting;
    }
}
