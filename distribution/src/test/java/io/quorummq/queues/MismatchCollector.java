/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntUnaryOperator;

/** Collects the mismatches between the expected and the actual results of the test matrix. */
final class MismatchCollector {
    private final Queue<String> found = new ConcurrentLinkedQueue<>();

    void add(String finding) {
        found.add(finding);
    }

    /** Records a mismatch if the received messages or their order differ from the expected ones. */
    void compare(String where, List<String> expected, List<MatrixDelivery> received) {
        if (!received.stream().map(MatrixDelivery::text).toList().equals(expected)) {
            add(where + ": expected "
                    + expected.stream().map(MatrixDelivery::abbreviate).toList() + ", received " + received);
        }
    }

    /** Records a mismatch if a message's delivery count exceeds the maximum for its index. */
    void compareAttempts(String where, List<MatrixDelivery> received, IntUnaryOperator most) {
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
