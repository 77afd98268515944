/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/** The management API action that returns a part of the body of one message, without consuming it. */
public final class ReadMessageBody implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var id = MoveParams.id(params.required("msgId"));
        var offset = params.within("offset", 0, Long.MAX_VALUE).orElse(0);
        return queues.management()
                .readBody(params.required("queueName"), id, offset)
                .thenApply(found -> {
                    var part = found.orElseThrow(() -> CmqError.PARAMETERS_ERROR
                            .because("msgId", id, "a message that is still in the queue")
                            .withKind(ErrorKind.MESSAGE_NOT_FOUND));
                    return new ResponseBuilder()
                            .put("size", part.size())
                            .putEnum("bodyEncoding", part.encoding())
                            .put(
                                    "data",
                                    Base64.getEncoder()
                                            .encodeToString(part.data().array()))
                            .reply();
                });
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
