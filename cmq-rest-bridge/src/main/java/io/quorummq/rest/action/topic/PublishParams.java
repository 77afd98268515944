/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.RoutingKey;
import io.quorummq.core.topic.Tags;
import io.quorummq.rest.action.MessageContent;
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

    /** Publishes the messages with the tags and the routing key from the request, which apply to all of them. */
    static CompletionStage<List<MessageId>> publish(
            CmqQueueService queues, RequestParams params, List<MessageContent> contents) {
        for (var name : OF_QUEUES) {
            if (params.text(name).filter(value -> !value.equals("0")).isPresent()) {
                throw CmqError.NO_SUCH_PARAMETER.naming(name);
            }
        }
        var tags = new Tags(params.texts("msgTag"));
        var routingKey = params.text("routingKey").map(RoutingKey::new);
        var messages = contents.stream()
                .map(content ->
                        new PublishedMessage(content.body(), content.isBase64(), tags, routingKey, content.metadata()))
                .toList();
        return queues.topics().publish(params.topicName(), messages);
    }
}
