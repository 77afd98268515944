/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Changes the given attributes and keeps all others, including limits that have not been set. */
public final class SetQueueAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var current = queues.onlyIf(params.precondition()).getExact(params.queueName("queueName"));
        return current.setFrom(attributes -> AttributeParams.changes(params, attributes))
                .thenApply(queue -> {
                    var members = AttributeParams.members(queue);
                    members.putAll(RevisionMember.of(queues, queue.revision()));
                    return Reply.of(members);
                });
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public CmqError failure() {
        return CmqError.SET_ATTRIBUTES_FAILED;
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
