/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.MessageMove;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Starts moving messages to another queue, or redriving dead letters to their source queues. */
public final class MoveMessages implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var target = params.text("targetQueue");
        var request = MoveParams.request(
                params, target.isPresent() ? MessageMove.Kind.MOVE : MessageMove.Kind.REDRIVE, target.orElse(""));
        return MoveParams.members(queues.move(request)).completedReply();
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
