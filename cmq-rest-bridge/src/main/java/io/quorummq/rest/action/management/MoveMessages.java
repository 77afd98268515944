/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Move;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Starts moving messages to another queue, or redriving dead letters to their source queues. */
public final class MoveMessages implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var target = params.text("targetQueue");
        var request =
                MoveParams.request(params, target.isPresent() ? Move.Kind.MOVE : Move.Kind.REDRIVE, target.orElse(""));
        return MoveParams.members(queues.management().move(request)).answer();
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
