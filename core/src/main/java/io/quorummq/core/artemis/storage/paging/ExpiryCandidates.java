/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import java.time.Instant;
import java.util.NoSuchElementException;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a queue for Artemis' periodic expiry scan, and skips the evicted messages that have not expired. The scan
 * would read each of them from its page again, only to look at its expiration time.
 */
public final class ExpiryCandidates implements LinkedListIterator<MessageReference> {
    private final LinkedListIterator<MessageReference> all;
    private final long nowMillis;

    private @Nullable MessageReference upcoming;

    public ExpiryCandidates(LinkedListIterator<MessageReference> all, Instant now) {
        this.all = all;
        this.nowMillis = now.toEpochMilli();
    }

    @Override
    public boolean hasNext() {
        while (upcoming == null && all.hasNext()) {
            var ref = all.next();
            if (!(ref instanceof PagedReference paged
                    && paged.getPagedMessage() instanceof EvictableMessage message
                    && message.isEvictedAndUnexpired(nowMillis))) {
                upcoming = ref;
            }
        }
        return upcoming != null;
    }

    @Override
    public MessageReference next() {
        var next = hasNext() ? upcoming : null;
        if (next == null) {
            throw new NoSuchElementException();
        }
        upcoming = null;
        return next;
    }

    /** Removes the message that {@link #next} returned. Must be called before {@link #hasNext} is called again. */
    @Override
    public void remove() {
        all.remove();
    }

    @Override
    public MessageReference removeLastElement() {
        return all.removeLastElement();
    }

    @Override
    public void repeat() {
        all.repeat();
    }

    @Override
    public void close() {
        all.close();
    }
}
