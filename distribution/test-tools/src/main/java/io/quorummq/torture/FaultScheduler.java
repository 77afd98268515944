/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Selects the next fault that the fault-injection test injects. Each fault is injected once
 * per round, and every round has a different order. The order is determined by the seed.
 */
final class FaultScheduler {
    /** Two single faults are followed by one pair of faults. */
    private static final int PAIR_EVERY = 3;

    private final List<Fault> faults;
    private final List<Fault> companions;
    private final Random random;
    private final List<Fault> left = new ArrayList<>();
    private int strikes;

    /**
     * Creates a scheduler.
     *
     * @param pairs whether to sometimes inject two faults at once; a pair never has two faults that each take down
     *     a node, since no cluster could tolerate that
     */
    FaultScheduler(List<Fault> faults, boolean pairs, Random random) {
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("at least one fault is required");
        }
        this.faults = List.copyOf(faults);
        companions = pairs ? faults.stream().filter(Fault::isCombinable).toList() : List.of();
        this.random = random;
    }

    /** Returns the next fault to inject. */
    Fault next() {
        var first = draw();
        if (companions.isEmpty() || !first.acceptsCompanion() || ++strikes % PAIR_EVERY != 0) {
            return first;
        }
        var second = companions.get(random.nextInt(companions.size()));
        return second.equals(first) ? first : new ConcurrentFaults(first, second);
    }

    private Fault draw() {
        if (left.isEmpty()) {
            left.addAll(faults);
            Collections.shuffle(left, random);
        }
        return left.removeLast();
    }

    /** Returns whether all faults have been injected equally often. */
    boolean isRoundOver() {
        return left.isEmpty();
    }
}
