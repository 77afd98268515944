/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/**
 * The management API action that cancels a background job that moves or discards messages, and returns the job's
 * progress.
 */
public final class CancelMove implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.management()
                .cancel(params.required("moveId"))
                .thenApply(move -> MoveParams.members(move).reply());
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("moveId").<Route>map(Route.MoveHolder::new).orElse(Route.home());
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
