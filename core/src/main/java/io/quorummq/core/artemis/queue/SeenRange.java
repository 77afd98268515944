/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * The messages of a queue that an application may have seen: those up to a storage ID that are either not paged, or paged
 * before a position. Nobody knows in advance where a page ends, so the range includes the start of the next pages.
 *
 * @param end the number of the first message on the page that is outside the range
 */
record SeenRange(long lastId, long page, int end) {
    static final SeenRange EMPTY = new SeenRange(-1, Integer.MIN_VALUE, 0);

    /** A range is extended when half of this is left, so that deliveries continue during the write. */
    private static final int MESSAGES_AHEAD = 2_000;

    private static final int PAGES_AHEAD = 2;

    boolean contains(MessageReference ref) {
        return ref.getMessageID() <= lastId
                && (!(ref instanceof PagedReference paged) || reaches(paged.getPagedMessage()));
    }

    private boolean reaches(PagedMessage message) {
        var distance = message.getPageNumber() - page;
        return distance < 0
                || (distance <= PAGES_AHEAD && message.getMessageNumber() < (distance == 0 ? end : MESSAGES_AHEAD));
    }

    /** Returns whether the range should be extended, because deliveries have come as far as this message. */
    boolean endsNear(PagedMessage message) {
        return endsBefore(message.getPageNumber(), message.getMessageNumber() + MESSAGES_AHEAD / 2);
    }

    boolean endsNoLaterThan(SeenRange other) {
        return !other.endsBefore(page, end);
    }

    private boolean endsBefore(long otherPage, int number) {
        return page < otherPage || (page == otherPage && end < number);
    }

    SeenRange extendedBeyond(PagedMessage message) {
        return new SeenRange(lastId, message.getPageNumber(), message.getMessageNumber() + MESSAGES_AHEAD);
    }

    SeenRange withLastId(long id) {
        return new SeenRange(id, page, end);
    }

    /** Leaves out the IDs and pages that do not exist yet. Page numbers start again when an address has no pages left. */
    SeenRange limitedTo(long id, long lastPage) {
        return new SeenRange(Math.min(lastId, id), Math.min(page, lastPage), page > lastPage ? Integer.MAX_VALUE : end);
    }

    boolean isEmpty() {
        return lastId < 0;
    }

    /** Returns whether the range includes messages that have yet to arrive. */
    boolean isOpen() {
        return lastId == Long.MAX_VALUE;
    }
}
