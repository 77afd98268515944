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

/** The management API action that starts a background job to delete selected messages from a queue. */
public final class DiscardMessages implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var request = MoveParams.request(params, MessageMove.Kind.DISCARD, "");
        return MoveParams.members(queues.management().move(request)).completedReply();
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
