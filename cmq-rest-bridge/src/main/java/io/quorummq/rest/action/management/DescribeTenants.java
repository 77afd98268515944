/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TenantDirectory.PartialStatistics;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.ShardChoice;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Lists tenants with their usage and limits. An operator sees all tenants, and other callers see only their own. A caller that sees only a part of its tenant gets just the name. */
public final class DescribeTenants implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var list = ListRequest.of(params, queues.inventory());
        var withShard = queues.seesShards();
        var seesAll = queues.seesAllTenants();
        var seesUsage = seesAll || queues.management().rights().seesWholeTenant();
        var after = Pagination.after(params).orElse("");
        CompletionStage<PartialStatistics> statistics = params.allowsPartial()
                ? queues.partialTenantStatistics()
                : queues.tenantStatistics().thenApply(all -> new PartialStatistics(all, List.of()));
        return statistics.thenApply(found -> {
            var unavailable = found.unavailableShards();
            var page = list.page(
                            "tenantList",
                            found.tenants().stream()
                                    .filter(one -> one.tenant().name().value().compareTo(after) > 0)
                                    .toList(),
                            one -> one.tenant().name().value(),
                            one -> seesUsage
                                    ? members(queues, one, withShard, unavailable)
                                    : new ResponseBuilder()
                                            .put(
                                                    "tenantName",
                                                    one.tenant().name().value()))
                    .flag("allTenants", seesAll);
            return (unavailable.isEmpty() ? page : page.put(ReplyMerger.UNAVAILABLE_SHARDS, unavailable)).reply();
        });
    }

    private static ResponseBuilder members(
            CmqQueueService queues, Tenants.TenantStatistics statistics, boolean withShard, List<Integer> unavailable) {
        var members = new ResponseBuilder()
                .put("tenantName", statistics.tenant().name().value());
        if (withShard) {
            members.put("shard", statistics.tenant().shard());
        }
        if (unavailable.contains(statistics.tenant().shard())) {
            return members.flag("unavailable", true);
        }
        if (statistics.tenant().isSpread()) {
            members.put("spread", 1);
        }
        members.put("messages", statistics.messages());
        statistics.used().forEach((quota, used) -> members.put(quota.noun(), used));
        members.put("throttledTotal", statistics.throttled());
        new TreeMap<>(statistics.tenant().limits()).forEach((quota, limit) -> members.put(quota.parameter(), limit));
        RevisionMember.of(queues, statistics.tenant().revision()).forEach(members::put);
        return members;
    }

    @Override
    public ShardChoice shardChoice() {
        return ShardChoice.METADATA;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
