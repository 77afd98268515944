/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.tenant;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.ShardChoice;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Creates a tenant with the limits given in the request, on the given shard or else the one with the fewest tenants. */
public final class CreateTenant implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var directory = queues.tenantDirectory();
        var tenant = new Tenant(TenantParams.name(params), Map.of()).with(TenantParams.limits(params));
        var shard = params.within("shard", 0, directory.shardCount() - 1).stream()
                .mapToInt(Math::toIntExact)
                .findFirst();
        return directory.create(tenant, shard).thenApply(done -> Reply.done());
    }

    @Override
    public ShardChoice shardChoice() {
        return ShardChoice.METADATA;
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
