/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tracks which messages of a benchmark round were confirmed to their producer and which were received. A message of a
 * topic has one copy for each subscription, and each copy is tracked separately.
 */
final class BenchMessageTracker {
    private final List<ProducerMessages> pages;

    BenchMessageTracker(int producers, int copies) {
        pages = IntStream.range(0, producers)
                .mapToObj(producer -> new ProducerMessages(copies))
                .toList();
    }

    void confirmed(int producer, long number) {
        pages.get(producer).confirmed(Math.toIntExact(number));
    }

    /** Records a received copy of a message and returns whether this is its first receipt. */
    boolean received(int producer, long number, int copy) {
        return producer < pages.size() && pages.get(producer).received(Math.toIntExact(number), copy);
    }

    /** Returns the number of confirmed messages. */
    long confirmed() {
        return pages.stream().mapToLong(ProducerMessages::countConfirmed).sum();
    }

    /** Returns the number of confirmed messages of one producer. */
    long confirmedOf(int producer) {
        return pages.get(producer).countConfirmed();
    }

    /** Returns the number of copies of confirmed messages that were never received. */
    long missing() {
        return pages.stream().mapToLong(ProducerMessages::countMissing).sum();
    }

    private static final class ProducerMessages {
        private final BitSet confirmed = new BitSet();
        private final List<BitSet> receivedByCopy;

        ProducerMessages(int copies) {
            receivedByCopy = Stream.generate(BitSet::new).limit(copies).toList();
        }

        synchronized void confirmed(int number) {
            confirmed.set(number);
        }

        synchronized boolean received(int number, int copy) {
            var received = receivedByCopy.get(copy);
            boolean first = !received.get(number);
            received.set(number);
            return first;
        }

        synchronized long countConfirmed() {
            return confirmed.cardinality();
        }

        synchronized long countMissing() {
            long count = 0;
            for (var received : receivedByCopy) {
                var missing = (BitSet) confirmed.clone();
                missing.andNot(received);
                count += missing.cardinality();
            }
            return count;
        }
    }
}
