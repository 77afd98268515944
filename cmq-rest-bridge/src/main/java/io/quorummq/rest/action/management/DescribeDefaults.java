/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Tells the commands of version 0.5.0 to ask before a deletion, which they do only if this action says so. */
public final class DescribeDefaults implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return new ResponseBuilder().flag("confirmDeletions", true).completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return Route.home();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
