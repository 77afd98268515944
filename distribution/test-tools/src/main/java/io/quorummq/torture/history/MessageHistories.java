/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The histories of all messages of a run of the fault-injection test, indexed by message
 * name. The names themselves are not stored.
 */
final class MessageHistories {
    private final Map<String, ProducerHistory> producers = new ConcurrentHashMap<>();

    ProducerHistory producer(String name) {
        return producers.computeIfAbsent(name, ProducerHistory::new);
    }

    Collection<ProducerHistory> producers() {
        return producers.values();
    }

    /** Returns the history of the message with the given name, if there is one. */
    Optional<MessageHistory> find(String name) {
        return MessagePosition.of(name)
                .flatMap(position -> Optional.ofNullable(producers.get(position.producer()))
                        .flatMap(producer -> producer.historyOf(position.sequence())));
    }

    /** Returns the history of a message that its own sender is reporting on, which must exist. */
    MessageHistory get(String name) {
        return find(name)
                .orElseThrow(() -> new InconsistentHistoryException("no send was recorded for " + name
                        + ", but a load client reported an outcome for that message"));
    }

    /** Visits each message with its name, in sequence order for each producer. */
    void each(BiConsumer<String, MessageHistory> visitor) {
        for (var producer : producers.values()) {
            for (int sequence = 0; sequence < producer.size(); sequence++) {
                var name = producer.nameOf(sequence);
                producer.historyOf(sequence).ifPresent(life -> visitor.accept(name, life));
            }
        }
    }

    /** The producer and the sequence number that a message name encodes. */
    record MessagePosition(String producer, int sequence) {
        static Optional<MessagePosition> of(String name) {
            var end = name.lastIndexOf(SendDescriptor.BEFORE_SEQUENCE);
            try {
                return end > 0
                        ? Optional.of(
                                new MessagePosition(name.substring(0, end), Integer.parseInt(name.substring(end + 1))))
                        : Optional.empty();
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }
    }
}
