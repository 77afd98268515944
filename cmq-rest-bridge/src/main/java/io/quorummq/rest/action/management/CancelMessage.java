/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The management API action that deletes one delayed message. */
public final class CancelMessage implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var id = MoveParams.id(params.required("msgId"));
        return queues.management()
                .cancelDelayed(params.required("queueName"), id, MoveParams.isExact(params))
                .thenApply(isFound -> reply(id, isFound));
    }

    static Reply reply(long id, boolean isFound) {
        if (!isFound) {
            throw CmqError.PARAMETERS_ERROR
                    .because(
                            "msgId",
                            id,
                            "a message that is still delayed, and that you have sent unless you may consume")
                    .withKind(ErrorKind.MESSAGE_NOT_FOUND);
        }
        return Reply.of(Map.of());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
