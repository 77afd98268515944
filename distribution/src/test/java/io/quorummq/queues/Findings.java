/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntUnaryOperator;

/** Collects the mismatches between the expected and the actual results of the test matrix. */
final class Findings {
    private final Queue<String> found = new ConcurrentLinkedQueue<>();

    void add(String finding) {
        found.add(finding);
    }

    /** Records a mismatch if the received messages or their order differ from the expected ones. */
    void compare(String where, List<String> expected, List<Received> received) {
        if (!received.stream().map(Received::text).toList().equals(expected)) {
            add(where + ": expected " + expected.stream().map(Received::shown).toList() + ", received " + received);
        }
    }

    /** Records a mismatch if a message's delivery count exceeds the maximum for its index. */
    void compareAttempts(String where, List<Received> received, IntUnaryOperator most) {
        for (int i = 0; i < received.size(); i++) {
            if (received.get(i).attempts() > most.applyAsInt(i)) {
                add(where + ": attempts of " + received);
                return;
            }
        }
    }

    List<String> all() {
        return found.stream().sorted().toList();
    }
}
