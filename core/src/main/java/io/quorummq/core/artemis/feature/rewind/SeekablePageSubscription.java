/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.artemis.storage.paging.ForwardingPageSubscription;
import io.quorummq.core.artemis.storage.paging.SendOrderIterator;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.jspecify.annotations.Nullable;

/**
 * A page subscription whose iterator can be reset to the first page, so that a rewound queue reads its consumed
 * messages again. This is needed because an Artemis queue requests one iterator and keeps it.
 */
public final class SeekablePageSubscription extends ForwardingPageSubscription {
    private final PageSubscription pages;
    private @Nullable RestartableIterator reader;

    public SeekablePageSubscription(PageSubscription pages) {
        super(pages);
        this.pages = pages;
    }

    /** Returns the underlying Artemis page subscription. */
    PageSubscription cursor() {
        return pages;
    }

    /** Returns a new iterator. Only the first one, which belongs to the queue, can be reset. */
    @Override
    public PageIterator iterator() {
        if (reader != null) {
            return pages.iterator();
        }
        reader = new RestartableIterator(pages);
        return reader;
    }

    /**
     * Resets the queue's iterator to the first page. The queue skips the messages that it has consumed or still holds.
     */
    void readAgain() {
        if (reader != null) {
            reader.restart();
        }
    }

    private static final class RestartableIterator implements PageIterator {
        private final PageSubscription pages;
        private PageIterator current;

        RestartableIterator(PageSubscription pages) {
            this.pages = pages;
            this.current = SendOrderIterator.open(pages);
        }

        synchronized void restart() {
            current.close();
            current = SendOrderIterator.open(pages);
        }

        @Override
        public synchronized void redeliver(PagedReference reference) {
            current.redeliver(reference);
        }

        @Override
        public synchronized NextResult tryNext() {
            return current.tryNext();
        }

        @Override
        public synchronized void repeat() {
            current.repeat();
        }

        @Override
        public synchronized PagedReference removeLastElement() {
            return current.removeLastElement();
        }

        @Override
        public synchronized boolean hasNext() {
            return current.hasNext();
        }

        @Override
        public synchronized PagedReference next() {
            return current.next();
        }

        @Override
        public synchronized void remove() {
            current.remove();
        }

        @Override
        public synchronized void close() {
            current.close();
        }

        @Override
        public synchronized PagePosition getPosition() {
            return current.getPosition();
        }

        @Override
        public synchronized void setPosition(PagePosition position) {
            current.setPosition(position);
        }
    }
}
