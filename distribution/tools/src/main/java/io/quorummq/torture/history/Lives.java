/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** The histories of all messages, indexed by message name. The names themselves are not stored. */
final class Lives {
    private final Map<String, Producer> producers = new ConcurrentHashMap<>();

    Producer producer(String name) {
        return producers.computeIfAbsent(name, Producer::new);
    }

    Collection<Producer> producers() {
        return producers.values();
    }

    /** Returns the history of the message with the given name, if there is one. */
    Optional<Life> find(String name) {
        return Position.of(name)
                .flatMap(position -> Optional.ofNullable(producers.get(position.producer()))
                        .flatMap(producer -> producer.life(position.sequence())));
    }

    /** Returns the history of a message that its own sender is reporting on, which must exist. */
    Life get(String name) {
        return find(name).orElseThrow(() -> new Contradiction("no send was recorded for " + name));
    }

    /** Visits each message with its name, in sequence order for each producer. */
    void each(BiConsumer<String, Life> visitor) {
        for (var producer : producers.values()) {
            for (int sequence = 0; sequence < producer.size(); sequence++) {
                var name = producer.nameOf(sequence);
                producer.life(sequence).ifPresent(life -> visitor.accept(name, life));
            }
        }
    }

    /** The producer and the sequence number that a message name encodes. */
    record Position(String producer, int sequence) {
        static Optional<Position> of(String name) {
            var end = name.lastIndexOf(Sent.BEFORE_SEQUENCE);
            try {
                return end > 0
                        ? Optional.of(new Position(name.substring(0, end), Integer.parseInt(name.substring(end + 1))))
                        : Optional.empty();
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }
    }
}
