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
 * The management API action that closes a consumer of a queue. The broker writes the audit entry, because only it knows
 * whose consumer that was.
 */
public final class CloseConsumer implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.management()
                .closeConsumer(params.required("queueName"), params.required("consumerId"))
                .thenApply(closed -> new ResponseBuilder()
                        .peer(closed.peer())
                        .flag("connectionClosed", closed.isConnectionClosed())
                        .reply());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }
}
