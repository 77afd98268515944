/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fault that moves a busy queue or topic of the spread tenant to a new shard, and kills a node or cuts its power at
 * one step of the split. The consumers must follow it, and the outboxes must find its new owner.
 */
final class RangeSplitFault extends AbstractSplitFault {

    RangeSplitFault(SplitMoment moment) {
        super(moment);
    }

    @Override
    public String name() {
        return "split-range-" + moment.label();
    }

    @Override
    public String description() {
        return "with --spread, a range of names is split off, and its shard's leader or a follower is killed or loses power "
                + moment.description();
    }

    @Override
    public boolean needsSpreadTenant() {
        return true;
    }

    @Override
    public List<Integer> targetShards(FaultContext context) {
        var tenant = context.spreadTenant().orElseThrow();
        var sources = tenant.shards().stream()
                .filter(shard -> !tenant.movableOn(shard).isEmpty())
                .toList();
        return sources.isEmpty() ? tenant.shards() : sources;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var tenant = context.spreadTenant().orElseThrow();
        if (!tenant.xaLock().tryLock(FaultWaits.RECOVERY_MAX.toSeconds(), TimeUnit.SECONDS)) {
            throw new FaultFailure("an XA transaction of tenant %s has not ended after %d s"
                    .formatted(tenant.name(), FaultWaits.RECOVERY_MAX.toSeconds()));
        }
        try {
            split(context, tenant);
        } finally {
            tenant.xaLock().unlock();
        }
    }

    private void split(FaultContext context, SpreadTarget tenant) throws Exception {
        var prefixes = tenant.movableOn(context.shard());
        if (prefixes.isEmpty()) {
            splits.skip(context, "because every busy name already has a shard of its own");
            return;
        }
        var number = splits.nextNumber(context);
        if (number.isEmpty()) {
            return;
        }
        var prefix = RandomChoices.one(context.random(), prefixes);
        var role = RandomChoices.one(context.random(), List.of(FaultTargetRole.values()));
        context.note("splitting off " + prefix + " and striking the " + role.label());
        SplitStatus split;
        try {
            split = splits.run(context, number.getAsLong(), role, tenant.name().value(), "--prefix=" + prefix);
        } catch (FaultFailure e) {
            if (!String.valueOf(e.getMessage()).contains("would overtake them")) {
                throw e;
            }
            splits.skip(context, "because the outboxes of the range had a backlog");
            context.awaitHealthy();
            context.awaitService();
            return;
        }
        if (split.step() == SplitStep.FINISHED) {
            requireQueues(context, split.target());
            tenant.moved(prefix, split.target());
        }
        ReplicaAdmin.awaitEqual(context);
    }

    /** The layout is only a hint for routing, so this asks the engine. */
    private static void requireQueues(FaultContext context, int shard) throws Exception {
        FaultWaits.until(context, FaultWaits.RECOVERY_MAX, "the new shard " + shard + " has no queues", () -> {
            var leader = context.cluster().awaitLeader(shard, FaultWaits.RECOVERY_MAX);
            return leader.metrics().ofShard(shard).limitUsed("queues-max") > 0;
        });
    }
}
