/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.tenant;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.ShardChoice;
import java.util.concurrent.CompletionStage;

/**
 * Updates the tenant limits given in the request, and whether the tenant may be spread over shards. Existing resources
 * that exceed the new limits are kept.
 */
public final class SetTenantAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var tenants = queues.tenants();
        var name = TenantParams.name(params);
        var limits = TenantParams.limits(params);
        var spread = params.within("spread", 0, 1);
        var precondition = params.precondition();
        return tenants.change(name, now -> {
                    precondition.check(now.revision());
                    return (spread.isEmpty() ? now : now.allowingSpread(spread.getAsLong() == 1)).with(limits);
                })
                .thenApply(changed -> Reply.of(RevisionMember.of(queues, changed.revision())));
    }

    @Override
    public ShardChoice shardChoice() {
        return ShardChoice.NAMED_TENANT;
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
