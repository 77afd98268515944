/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Collects messages that are accepted or rejected one by one, and stores the accepted ones atomically and in order. */
public final class SendBatch {
    private final Broker broker;
    private final QueueRecord queue;
    private final UnaryOperator<NewMessage> acceptance;
    private final List<NewMessage> messages = new ArrayList<>();
    private final List<String> keys = new ArrayList<>();

    SendBatch(Broker broker, QueueRecord queue, UnaryOperator<NewMessage> acceptance) {
        this.broker = broker;
        this.queue = queue;
        this.acceptance = acceptance;
    }

    /**
     * Adds a message, or rejects it as {@link CmqQueue#send} does and leaves the batch unchanged.
     *
     * @param id only for a queue with {@code timedDeduplication}, and for all messages of the batch or none
     */
    public void add(NewMessage message, Optional<DeduplicationId> id) {
        addPart(message, id, 0);
    }

    /** Adds one of several messages that share a deduplication ID. */
    void addPart(NewMessage message, Optional<DeduplicationId> id, int index) {
        var attributes = queue.attributes();
        var group = message.metadata()
                .groupId()
                .filter(_ -> QueueAttribute.GROUP_DEDUPLICATION.isOn(attributes))
                .orElse("");
        messages.add(acceptance.apply(message));
        id.map(given -> given + " " + index)
                .or(() -> QueueAttribute.CONTENT_DEDUPLICATION.isOn(attributes)
                        ? Optional.of(DeduplicationId.ofContent(message.body()) + " 0")
                        : Optional.empty())
                .ifPresent(key -> keys.add(key + " " + group));
    }

    /** Completes with the ID of each added message, or of the earlier message that it repeats. */
    public CompletionStage<List<MessageId>> send() {
        if (messages.isEmpty()) {
            return CompletableFuture.completedStage(List.of());
        }
        return keys.isEmpty() ? broker.send(queue, messages) : broker.sendDistinct(queue, messages, keys);
    }
}
