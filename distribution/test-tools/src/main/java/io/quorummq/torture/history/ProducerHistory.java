/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The histories of one producer's messages in a run of the fault-injection test, indexed by
 * sequence number.
 */
final class ProducerHistory {
    private final String name;
    private final List<@Nullable MessageHistory> lives = new ArrayList<>();

    ProducerHistory(String name) {
        this.name = name;
    }

    String nameOf(int sequence) {
        return name + SendDescriptor.BEFORE_SEQUENCE + sequence;
    }

    /** Adds a message unless it is already present. Returns the existing entry, or null if there was none. */
    synchronized @Nullable MessageHistory add(int sequence, MessageHistory life) {
        while (lives.size() <= sequence) {
            lives.add(null);
        }
        var before = lives.get(sequence);
        if (before == null) {
            lives.set(sequence, life);
        }
        return before;
    }

    synchronized Optional<MessageHistory> historyOf(int sequence) {
        return Optional.ofNullable(sequence < lives.size() ? lives.get(sequence) : null);
    }

    /** Returns the highest sequence number plus one. */
    synchronized int size() {
        return lives.size();
    }
}
