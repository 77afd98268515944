/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.shard;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Discards this shard's messages for a queue that another shard is clearing or deleting, and has checked the permission for. */
public final class DiscardWaitingMessages implements Action {
    private static final String MORE = "more";

    public static Map<String, String> parameters(QueueName name) {
        return Map.of("queueName", name.value());
    }

    /** Returns whether time ran out before the shard had discarded all messages. */
    public static boolean hasMore(Map<String, Object> members) {
        return members.containsKey(MORE);
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.references()
                .discardLocalMessagesFor(params.queueName("queueName").withTenant(queues.tenant()))
                .thenApply(result -> result.isComplete() ? Reply.done() : Reply.of(MORE, 1));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.home();
    }
}
