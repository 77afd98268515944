/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** The management API action that returns the next selected messages of a queue as JSON Lines, without consuming them. */
public final class ExportMessages implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var cursor = params.text("cursor").orElse("");
        return queues.management()
                .export(params.required("queueName"), MoveParams.selection(params), cursor)
                .thenApply(page -> {
                    var lines = new StringBuilder(page.isPreviousGone() ? MessageLines.GONE + "\n" : "");
                    var format = new MessageLines(queues.tenant());
                    page.found()
                            .messages()
                            .forEach(part -> lines.append(format.write(part)).append('\n'));
                    return new ResponseBuilder()
                            .progress(page.found())
                            .put("lines", lines.toString())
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
