/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Publishes one message to every matching subscription and responds once all copies are durable. */
public final class PublishMessage implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return PublishParams.publish(queues, params, List.of(MessageContent.single(params, queues.tenant())))
                .thenApply(ids -> Reply.of("msgId", ids.get(0).toString()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public CmqError failure() {
        return CmqError.SEND_FAILED;
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SEND;
    }
}
