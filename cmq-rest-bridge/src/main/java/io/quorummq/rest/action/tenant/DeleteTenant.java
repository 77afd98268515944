/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.tenant;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.ShardChoice;
import java.util.concurrent.CompletionStage;

/** Deletes a tenant, provided that it no longer owns any resources. */
public final class DeleteTenant implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.tenantDirectory()
                .delete(TenantParams.name(params), params.precondition())
                .thenApply(done -> Reply.done());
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
