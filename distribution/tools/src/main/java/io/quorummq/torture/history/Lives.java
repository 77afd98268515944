/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** All messages, found by their names, which are not kept. */
final class Lives {
    private final Map<String, Producer> producers = new ConcurrentHashMap<>();

    Producer producer(String name) {
        return producers.computeIfAbsent(name, Producer::new);
    }

    Collection<Producer> producers() {
        return producers.values();
    }

    /** What became of the message of this name, if there is one. */
    Optional<Life> find(String name) {
        return Position.of(name)
                .flatMap(position -> Optional.ofNullable(producers.get(position.producer()))
                        .flatMap(producer -> producer.life(position.sequence())));
    }

    /** What became of a message that its own sender speaks of. */
    Life get(String name) {
        return find(name).orElseThrow(() -> new Contradiction("no send was recorded for " + name));
    }

    /** Each message with its name, those of a producer in their order. */
    void each(BiConsumer<String, Life> visitor) {
        for (var producer : producers.values()) {
            for (int sequence = 0; sequence < producer.size(); sequence++) {
                var name = producer.nameOf(sequence);
                producer.life(sequence).ifPresent(life -> visitor.accept(name, life));
            }
        }
    }

    /** What a message's name says. */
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
