/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Lists the jobs that move messages between queues, and their progress. */
public final class DescribeMoves implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var allowed = new AllowedMember(queues, params);
        var id = params.text("moveId");
        var moves = queues.management().moves().stream()
                .filter(move -> id.isEmpty() || move.id().equals(id.get()))
                .toList();
        return ListRequest.of(params, queues.inventory())
                .page(
                        "moveList",
                        moves,
                        move -> move.request().queue(),
                        move -> allowed.of(
                                MoveParams.members(move), AllowedMember.CONSUME, rights -> rights.mayCancel(move.id())))
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("moveId")
                .<Route>map(Route.MoveHolder::new)
                .orElseGet(() -> ListRequest.merged(
                        params,
                        "moveList",
                        () -> ListMerger.byNumber("startedMillis").reversed()));
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
