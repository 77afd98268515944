/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;

/**
 * Makes messages of partly consumed pages unread again, while consumers acknowledge others on the same pages.
 *
 * <p>Artemis' count of a page's acknowledgements cannot be lowered, so it would take the page for consumed too early.
 * Such a page therefore has a pending transaction until each of its messages has an acknowledgement. Must be used on
 * the paging thread, except for {@link #isEmpty}.
 */
final class ReopenedPages {
    /** The message number of the acknowledgement with which Artemis marks the current page of a drained address. */
    private static final int BOOKMARK = -1;

    /** The number of messages on each page. */
    private final Map<PageCursorInfo, Integer> sizes = new ConcurrentHashMap<>();

    /** Forgets that the messages with these numbers were read and acknowledged. The page must be closed for writing. */
    void reopen(PageCursorInfo page, BitSet numbers, int size) {
        if (sizes.put(page, size) == null) {
            page.incrementPendingTX();
        }
        synchronized (page) {
            numbers.stream().forEach(number -> {
                page.getAcks().remove(number);
                page.getRemovedReferences().remove(number);
            });
        }
    }

    boolean isEmpty() {
        return sizes.isEmpty();
    }

    /** Lets Artemis complete the pages that have been consumed again. */
    void releaseConsumed() {
        sizes.forEach((page, size) -> {
            if (isConsumed(page, size)) {
                sizes.remove(page);
                page.decrementPendingTX();
            }
        });
    }

    private static boolean isConsumed(PageCursorInfo page, int size) {
        synchronized (page) {
            var acks = page.getAcks();
            return acks == null || acks.size() - (acks.containsKey(BOOKMARK) ? 1 : 0) >= size;
        }
    }
}
