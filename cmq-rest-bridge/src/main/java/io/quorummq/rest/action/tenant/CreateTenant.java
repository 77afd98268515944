/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.tenant;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Creates a tenant with the limits given in the request. */
public final class CreateTenant implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.tenants()
                .create(new Tenant(TenantParams.name(params), Map.of()).with(TenantParams.limits(params)))
                .thenApply(done -> Reply.done());
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
