/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Lists moves and their progress. */
public final class DescribeMoves implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var id = params.text("moveId");
        var moves = queues.management().moves().stream()
                .filter(move -> id.isEmpty() || move.id().equals(id.get()))
                .toList();
        return Listing.of(params, queues.inventory())
                .page("moveList", moves, move -> move.request().queue(), MoveParams::members)
                .answer();
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
