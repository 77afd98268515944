/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Decides which fault strikes next: each once in a round, every round in another order. The same seed, the same order. */
final class Nemesis {
    /** One that strikes is followed by one, and then by two together. */
    private static final int PAIR_EVERY = 3;

    private final List<Fault> faults;
    private final List<Fault> companions;
    private final Random random;
    private final List<Fault> left = new ArrayList<>();
    private int strikes;

    /** @param pairs whether two strike together at times, which no cluster bears if each takes a node away */
    Nemesis(List<Fault> faults, boolean pairs, Random random) {
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("at least one fault is required");
        }
        this.faults = List.copyOf(faults);
        companions = pairs ? faults.stream().filter(Fault::strikesBesideOthers).toList() : List.of();
        this.random = random;
    }

    /** The next one. */
    Fault next() {
        var first = draw();
        if (companions.isEmpty() || ++strikes % PAIR_EVERY != 0) {
            return first;
        }
        var second = companions.get(random.nextInt(companions.size()));
        return second.equals(first) ? first : new TwoFaults(first, second);
    }

    private Fault draw() {
        if (left.isEmpty()) {
            left.addAll(faults);
            Collections.shuffle(left, random);
        }
        return left.remove(left.size() - 1);
    }

    /** Whether each fault has struck as often as every other. */
    boolean isRoundOver() {
        return left.isEmpty();
    }
}
