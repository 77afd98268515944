/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Tracks which messages of a benchmark round were confirmed to their producer and which were received. */
final class BenchMessageTracker {
    private final List<ProducerMessages> pages;

    BenchMessageTracker(int producers) {
        pages = IntStream.range(0, producers)
                .mapToObj(producer -> new ProducerMessages())
                .toList();
    }

    void confirmed(int producer, long number) {
        pages.get(producer).confirmed(Math.toIntExact(number));
    }

    /** Records a received message and returns whether this is its first receipt. */
    boolean received(int producer, long number) {
        return producer < pages.size() && pages.get(producer).received(Math.toIntExact(number));
    }

    /** Returns the number of confirmed messages. */
    long confirmed() {
        return pages.stream().mapToLong(ProducerMessages::countConfirmed).sum();
    }

    /** Returns the number of messages that were confirmed but never received. */
    long missing() {
        return pages.stream().mapToLong(ProducerMessages::countMissing).sum();
    }

    private static final class ProducerMessages {
        private final BitSet confirmed = new BitSet();
        private final BitSet received = new BitSet();

        synchronized void confirmed(int number) {
            confirmed.set(number);
        }

        synchronized boolean received(int number) {
            boolean first = !received.get(number);
            received.set(number);
            return first;
        }

        synchronized long countConfirmed() {
            return confirmed.cardinality();
        }

        synchronized long countMissing() {
            var missing = (BitSet) confirmed.clone();
            missing.andNot(received);
            return missing.cardinality();
        }
    }
}
