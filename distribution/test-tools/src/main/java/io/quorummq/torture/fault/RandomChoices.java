/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Makes random choices that are determined by the seed of a run of the fault-injection test.
 */
final class RandomChoices {
    private RandomChoices() {}

    /** Returns a random element of the list. */
    static <T> T one(RandomGenerator random, List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** Returns the given number of different random elements of the list. */
    static <T> List<T> some(RandomGenerator random, List<T> of, int count) {
        var left = new ArrayList<>(of);
        var chosen = new ArrayList<T>();
        while (chosen.size() < count) {
            chosen.add(left.remove(random.nextInt(left.size())));
        }
        return chosen;
    }
}
