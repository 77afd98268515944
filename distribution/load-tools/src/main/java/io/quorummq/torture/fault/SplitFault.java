/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.control.protocol.SplitStep;
import java.time.Duration;
import java.util.List;

/**
 * A fault that splits a tenant under load off its shard, and kills a node or cuts its power at one step of the split. The split may finish or be cancelled, but the tenant must end up on exactly one shard with all its messages.
 */
final class SplitFault extends AbstractSplitFault {
    private static final Duration BACKLOG_TIME = Duration.ofSeconds(3);

    private final FaultTargetRole role;

    SplitFault(SplitMoment moment, FaultTargetRole role) {
        super(moment);
        this.role = role;
    }

    @Override
    public String name() {
        return "split-" + moment.label() + "-" + role.label();
    }

    @Override
    public String description() {
        return "a tenant is split off, and its shard's " + role.label() + " is killed or loses power "
                + moment.description();
    }

    /** A cancelled split would leave a sending tenant on a shard that {@link OwnerOutageFault} takes down. */
    @Override
    public List<Integer> targetShards(FaultContext ground) {
        var excluded = ground.spreadTenant().map(SpreadTarget::rangeShards).orElse(List.of());
        return ground.loadedShards().stream()
                .filter(shard -> !excluded.contains(shard))
                .toList();
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var number = splits.nextNumber(ground);
        if (number.isEmpty()) {
            return;
        }
        var tenant = ground.startTenant();
        ground.awaitService();
        try (var check = new SplitCheck(ground, tenant)) {
            check.fill();
            ground.pauseConsumers();
            try {
                ground.pause(BACKLOG_TIME);
            } finally {
                ground.resumeConsumers();
            }
            var split =
                    splits.run(ground, number.getAsLong(), role, tenant.tenant().value());
            var owner = split.step() == SplitStep.FINISHED ? split.target() : split.source();
            check.verify(owner);
            ground.tenantSettled(owner);
        }
        ReplicaAdmin.awaitEqual(ground);
    }
}
