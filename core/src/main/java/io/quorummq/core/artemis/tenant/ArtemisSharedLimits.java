/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.SharedLimits;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.tenant.UsageReport;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reports an engine's use of the tenants that have names on several shards, and applies the other shards' reports. */
record ArtemisSharedLimits(TenantEngine engine, TenantOwnership ownership) implements SharedLimits {
    @Override
    public List<UsageReport> sample() {
        var reports = new ArrayList<UsageReport>();
        for (var usage : engine.usages().values()) {
            if (engine.owners().hasRanges(usage.name())) {
                usage.remote().refresh();
                reports.add(reportOf(usage));
            }
        }
        return reports;
    }

    private UsageReport reportOf(TenantUsage usage) {
        var tenant = usage.tenant();
        // Loading all idle queues for a count that nobody needs would prolong a failover.
        var resources = tenant.limit(Quota.QUEUES) == Quota.NONE
                ? engine.loadedResourcesOf(tenant.name())
                : engine.resourcesOf(tenant.name());
        var used = new EnumMap<Quota, Long>(Quota.class);
        used.put(Quota.QUEUES, resources.queues());
        used.put(Quota.TOPICS, resources.topics());
        used.put(Quota.SUBSCRIPTIONS, resources.subscriptions());
        used.put(Quota.CONNECTIONS, usage.connections());
        used.put(Quota.LEASED, usage.hidden().leased());
        // This count visits every queue.
        if (tenant.limit(Quota.DELAYED) != Quota.NONE) {
            used.put(Quota.DELAYED, usage.delayed());
        }
        return new UsageReport(
                tenant.name(),
                tenant.createdMillis(),
                engine.owners().shard(),
                tenant.limits(),
                used,
                usage.rate().sample());
    }

    @Override
    public CompletionStage<Void> accept(UsageReport report) {
        var usage = engine.usages().get(report.tenant());
        if (usage == null
                || !engine.owners().hasRanges(report.tenant())
                || usage.tenant().createdMillis() != report.createdMillis()) {
            return CompletableFuture.completedStage(null);
        }
        usage.remote().accept(report);
        if (report.shard() != usage.tenant().shard() || usage.tenant().limits().equals(report.limits())) {
            return CompletableFuture.completedStage(null);
        }
        return ownership.copyLimits(usage.tenant().withoutLimits().with(report.limits()));
    }
}
