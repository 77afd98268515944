/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Move;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Starts deleting a selection of messages in the background. */
public final class DiscardMessages implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var request = MoveParams.request(params, Move.Kind.DISCARD, "");
        return MoveParams.members(queues.management().move(request)).answer();
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
