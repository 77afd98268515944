/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RetryPolicyMembers;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/**
 * A dry run of the SetQueueAttributes action: it validates the request and responds in the same way without changing
 * the queue. It also reports how many messages the new attributes would remove immediately.
 */
public final class PreviewQueueAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var current = queues.onlyIf(params.precondition()).getExact(params.queueName("queueName"));
        return current.preview(AttributeParams.changes(params, current.queue().attributes()))
                .thenApply(preview -> {
                    var members = AttributeParams.members(preview.queue());
                    members.put("tooOldMsgNum", preview.tooOld());
                    if (queues.isNativeRequest()) {
                        RetryPolicyMembers.preview(queues, preview.queue().queue())
                                .ifPresent(policy -> members.put(RetryPolicyMembers.NAME, policy));
                    }
                    return Reply.of(members);
                });
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
