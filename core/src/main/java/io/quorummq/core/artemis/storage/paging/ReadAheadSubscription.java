/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.jspecify.annotations.Nullable;

/**
 * Gives a queue an iterator that finds no further message while the queue's {@link ReadAheadWindow} is full. Artemis reads ahead
 * through {@code tryNext}; operations that go through the whole queue, such as deleting it, use {@code hasNext} and are not limited.
 */
final class ReadAheadSubscription extends ForwardingPageSubscription {
    private final PageSubscription pages;
    private final ReadAheadBudget budget;
    private @Nullable ReadAheadWindow window;

    ReadAheadSubscription(PageSubscription pages, ReadAheadBudget budget) {
        super(pages);
        this.pages = pages;
        this.budget = budget;
    }

    /**
     * Returns a limited iterator on the first call, which the queue makes in its constructor, and unlimited ones
     * afterward.
     */
    @Override
    public PageIterator iterator() {
        if (window != null) {
            return pages.iterator();
        }
        window = new ReadAheadWindow(pages.getQueue());
        if (pages.isStorePaging()) {
            budget.onBacklog(window);
        }
        return new LimitedIterator(SendOrderIterator.open(pages), window);
    }

    @Override
    public void destroy() throws Exception {
        if (window != null) {
            budget.close(window);
        }
        super.destroy();
    }

    private final class LimitedIterator implements PageIterator {
        private final PageIterator all;
        private final ReadAheadWindow limit;

        LimitedIterator(PageIterator all, ReadAheadWindow limit) {
            this.all = all;
            this.limit = limit;
        }

        @Override
        public NextResult tryNext() {
            return !pages.isStorePaging() || budget.mayRead(limit) ? all.tryNext() : NextResult.noElements;
        }

        @Override
        public boolean hasNext() {
            return all.hasNext();
        }

        @Override
        public PagedReference next() {
            return all.next();
        }

        @Override
        public void remove() {
            all.remove();
        }

        @Override
        public void redeliver(PagedReference reference) {
            all.redeliver(reference);
        }

        @Override
        public void repeat() {
            all.repeat();
        }

        @Override
        public PagedReference removeLastElement() {
            return all.removeLastElement();
        }

        @Override
        public void close() {
            all.close();
        }
    }
}
