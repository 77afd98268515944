/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The state of paged messages according to the message journal of an Artemis broker that is being imported: which ones
 * a queue has consumed, and which ones were never committed.
 */
final class PagedMessageState {
    static final int WHOLE_PAGE = -1;

    private final Map<QueuePage, BitSet> done = new HashMap<>();
    private final Set<QueuePage> wholePages = new HashSet<>();
    private final Set<Long> committed = new HashSet<>();
    private final Map<Long, Long> counts = new HashMap<>();

    private record QueuePage(long queue, long page) {}

    void markConsumed(long queue, long page, int message) {
        if (message == WHOLE_PAGE) {
            wholePages.add(new QueuePage(queue, page));
        } else {
            done.computeIfAbsent(new QueuePage(queue, page), place -> new BitSet())
                    .set(message);
        }
    }

    void committed(long transaction) {
        committed.add(transaction);
    }

    void counted(long queue, long messages) {
        counts.put(queue, messages);
    }

    /** Returns whether the message is still in the queue. */
    boolean isInQueue(long queue, long page, int message) {
        var place = new QueuePage(queue, page);
        return !wholePages.contains(place) && !done.getOrDefault(place, NONE).get(message);
    }

    /** Returns whether the producer's transaction was committed. An ID of 0 means that there was no transaction. */
    boolean isCommitted(long transaction) {
        return transaction <= 0 || committed.contains(transaction);
    }

    /** Returns the last count of paged messages that the broker stored for the queue. */
    long count(long queue) {
        return counts.getOrDefault(queue, 0L);
    }

    private static final BitSet NONE = new BitSet();
}
