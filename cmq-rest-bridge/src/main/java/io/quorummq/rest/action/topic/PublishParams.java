/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.message.MessageParams;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads the request parameters that the publish actions share, and publishes the messages. */
final class PublishParams {
    private PublishParams() {}

    /** Publishes the messages with the tags and the routing key from the request, which apply to all of them. */
    static CompletionStage<List<MessageId>> publish(
            CmqQueueService queues, RequestParams params, List<MessageContent> contents) {
        // CMQ's topics do not support delays, and ignoring the parameter would mislead the caller.
        if (!queues.isNativeRequest()
                && params.text("delaySeconds")
                        .filter(value -> !value.equals("0"))
                        .isPresent()) {
            throw CmqError.NO_SUCH_PARAMETER.naming("delaySeconds");
        }
        var delay = MessageParams.delay(params);
        var limits = NativeRequests.labelLimits(params);
        var tags = limits.tags(params.texts("msgTag"));
        var routingKey = params.text("routingKey").map(limits::routingKey);
        var messages = contents.stream()
                .map(content -> new PublishedMessage(content.withDelay(delay), tags, routingKey))
                .toList();
        // Clients may pass an empty value or 0 for "none", which publishes have always accepted.
        var isNone =
                params.isEmpty("deduplicationId") || "0".equals(params.all().get("deduplicationId"));
        var id = isNone ? Optional.<DeduplicationId>empty() : MessageParams.deduplicationId(params);
        return id.isPresent()
                ? queues.topics().publishOnce(params.topicName(), messages, id.get())
                : queues.topics().publish(params.topicName(), messages);
    }
}
