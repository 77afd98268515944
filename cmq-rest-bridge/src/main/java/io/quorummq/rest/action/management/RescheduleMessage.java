/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The management API action that gives one delayed message a new delay, which counts from now. */
public final class RescheduleMessage implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var id = MoveParams.id(params.required("msgId"));
        var seconds = params.within("delaySeconds", 0, queues.limits().delay().toSeconds())
                .orElseThrow(() -> CmqError.MISSING_PARAMETER.naming("delaySeconds"));
        return queues.management()
                .reschedule(params.required("queueName"), id, MoveParams.isExact(params), Duration.ofSeconds(seconds))
                .thenApply(isFound -> CancelMessage.reply(id, isFound));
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
