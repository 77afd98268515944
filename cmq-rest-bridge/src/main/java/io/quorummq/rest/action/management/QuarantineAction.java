/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** A management API action on the quarantine of the queue that {@code queueName} names. */
interface QuarantineAction extends Action {
    CompletionStage<ResponseBuilder> performOn(QuarantineManagement quarantine, RequestParams params);

    @Override
    default CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return performOn(queues.management().quarantine(params.required("queueName")), params)
                .thenApply(ResponseBuilder::reply);
    }

    @Override
    default Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    default boolean isAudited() {
        return !isReadOnly();
    }

    /** Returns the selected IDs, which are empty only if the request explicitly asks for all messages. */
    static Set<Long> selection(RequestParams params) {
        var ids = MoveParams.ids(params);
        var isAll = params.flag("all").orElse(0) == 1;
        if (isAll != ids.isEmpty()) {
            throw CmqError.PARAMETERS_ERROR.because("all", isAll, "true without msgId, or false with msgId");
        }
        return ids;
    }

    static ResponseBuilder members(QuarantineManagement.QuarantinedMessage message) {
        return new ResponseBuilder()
                .put("msgId", Long.toString(message.id()))
                .put("format", message.format())
                .put("size", message.size())
                .put("reason", message.reason());
    }

    static ResponseBuilder members(QuarantineManagement.Outcome outcome) {
        return new ResponseBuilder()
                .put("msgCount", outcome.done())
                .put("skipped", outcome.skipped())
                .put("problem", outcome.problem());
    }
}
