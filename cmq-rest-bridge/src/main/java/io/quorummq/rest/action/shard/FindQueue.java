/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.shard;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.remote.QueueInfo;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Describes a regular queue to a shard that wants to deliver to it. */
public final class FindQueue implements Action {
    public static Map<String, String> parameters(QueueName name) {
        return Map.of("queueName", name.value());
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var queue = queues.references().findLocal(params.queueName("queueName").withTenant(queues.tenant()));
        return CompletableFuture.completedStage(Reply.of(Map.of(
                "queueName",
                queue.name().value(),
                "queueId",
                queue.id(),
                "hasDeadLetterPolicy",
                queue.hasDeadLetterPolicy())));
    }

    /** Reads the members of a reply. */
    public static QueueInfo result(TenantName tenant, Map<String, Object> members) {
        return new QueueInfo(
                new QueueName(tenant, String.valueOf(members.get("queueName"))),
                String.valueOf(members.get("queueId")),
                Objects.equals(members.get("hasDeadLetterPolicy"), true));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toOwner(params.text("queueName"));
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
