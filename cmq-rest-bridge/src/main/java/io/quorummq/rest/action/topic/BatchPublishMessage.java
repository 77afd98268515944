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
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Atomically publishes a batch of messages that share the same tags and routing key. */
public final class BatchPublishMessage implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var contents = MessageContent.batch(params, queues.limits(), queues.tenant());
        return PublishParams.publish(queues, params, contents)
                .thenApply(ids -> Reply.of(
                        "msgList",
                        ids.stream().map(id -> Map.of("msgId", id.toString())).toList()));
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
