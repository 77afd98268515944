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
 * The management API action that closes a client connection. The broker writes the audit entry, because only it knows
 * whose connection that was.
 */
public final class CloseConnection implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.management()
                .closeConnection(params.required("connectionId"))
                .thenApply(client -> new ResponseBuilder().peer(client).reply());
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("connectionId")
                .<Route>map(Route.ConnectionHolder::new)
                .orElse(Route.home());
    }
}
