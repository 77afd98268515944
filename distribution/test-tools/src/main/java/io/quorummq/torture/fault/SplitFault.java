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
    public List<Integer> targetShards(FaultContext context) {
        var excluded = context.spreadTenant().map(SpreadTarget::rangeShards).orElse(List.of());
        return context.loadedShards().stream()
                .filter(shard -> !excluded.contains(shard))
                .toList();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var number = splits.nextNumber(context);
        if (number.isEmpty()) {
            return;
        }
        var tenant = context.startTenant();
        context.awaitService();
        try (var check = new SplitCheck(context, tenant)) {
            check.fill();
            context.pauseConsumers();
            try {
                context.pause(BACKLOG_TIME);
            } finally {
                context.resumeConsumers();
            }
            var split = splits.run(
                    context, number.getAsLong(), role, tenant.tenant().value());
            var owner = split.step() == SplitStep.FINISHED ? split.target() : split.source();
            check.verify(owner);
            context.tenantSettled(owner);
        }
        ReplicaAdmin.awaitEqual(context);
    }
}
