/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.message.MessageMapper;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * What the lists of queues need to know about a queue's first visible message. The queue remembers it, because the
 * message may have been evicted from memory, and every list would then read a page file for each queue.
 */
public record FirstMessage(long id, long producedMillis, boolean isDeadLetter) {
    public static Optional<FirstMessage> of(Queue queue) {
        return Optional.ofNullable(queue.peekFirstMessage())
                .map(ref -> queue instanceof EngineQueue own ? remembered(own, ref) : read(ref));
    }

    private static FirstMessage remembered(EngineQueue queue, MessageReference ref) {
        var first = queue.knownFirst;
        if (first == null || first.id != ref.getMessageID()) {
            first = read(ref);
            queue.knownFirst = first;
        }
        return first;
    }

    private static FirstMessage read(MessageReference ref) {
        var message = ref.getMessage();
        return new FirstMessage(
                ref.getMessageID(),
                MessageMapper.producedMillis(message),
                MessageMapper.deadLetter(message).isPresent());
    }
}
