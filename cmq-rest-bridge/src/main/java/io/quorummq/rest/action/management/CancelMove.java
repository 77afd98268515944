/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Cancels a move and returns its progress. */
public final class CancelMove implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        return queues.management()
                .cancel(params.required("moveId"))
                .thenApply(move -> MoveParams.members(move).reply());
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
