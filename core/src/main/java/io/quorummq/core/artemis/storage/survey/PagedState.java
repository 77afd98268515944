/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.survey;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The state of paged messages according to the message journal: which ones a queue has consumed, and which ones were
 * never committed.
 */
final class PagedState {
    static final int WHOLE_PAGE = -1;

    private final Map<Place, BitSet> done = new HashMap<>();
    private final Set<Place> wholePages = new HashSet<>();
    private final Set<Long> committed = new HashSet<>();
    private final Map<Long, Long> counts = new HashMap<>();

    private record Place(long queue, long page) {}

    void done(long queue, long page, int message) {
        if (message == WHOLE_PAGE) {
            wholePages.add(new Place(queue, page));
        } else {
            done.computeIfAbsent(new Place(queue, page), place -> new BitSet()).set(message);
        }
    }

    void committed(long transaction) {
        committed.add(transaction);
    }

    void counted(long queue, long messages) {
        counts.put(queue, messages);
    }

    /** Returns whether the message is still in the queue. */
    boolean isIn(long queue, long page, int message) {
        var place = new Place(queue, page);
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
