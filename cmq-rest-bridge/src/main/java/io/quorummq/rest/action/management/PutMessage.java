/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The management API action that sends a message to a queue of any kind. */
public final class PutMessage implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var message = MessageContent.single(params, queues.tenant()).withDelay(Duration.ZERO);
        queues.limits().checkMessageBytes(message.size());
        return queues.management()
                .put(params.required("queueName"), message)
                .thenApply(id -> Reply.of("msgId", id.toString()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SEND;
    }
}
