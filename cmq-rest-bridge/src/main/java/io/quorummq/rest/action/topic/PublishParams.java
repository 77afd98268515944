/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.RoutingKey;
import io.quorummq.core.topic.Tags;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reads the request parameters that the publish actions share, and publishes the messages. */
final class PublishParams {
    /**
     * Parameters that queues support but topics do not. They are rejected because ignoring them silently would mislead
     * the caller.
     */
    private static final List<String> OF_QUEUES = List.of("deduplicationId", "delaySeconds");

    private PublishParams() {}

    /** Publishes the bodies with the tags and the routing key from the request, which apply to all of them. */
    static CompletionStage<List<MessageId>> publish(CmqQueueService queues, RequestParams params, List<String> bodies) {
        for (var name : OF_QUEUES) {
            if (params.text(name).filter(value -> !value.equals("0")).isPresent()) {
                throw CmqError.NO_SUCH_PARAMETER.naming(name);
            }
        }
        var tags = new Tags(params.texts("msgTag"));
        var routingKey = params.text("routingKey").map(RoutingKey::new);
        var messages = bodies.stream()
                .map(body -> new PublishedMessage(body, tags, routingKey))
                .toList();
        return queues.topics().publish(params.topicName(), messages);
    }
}
