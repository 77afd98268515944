/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.PagedPull;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.core.paging.cursor.PageIterator;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.jspecify.annotations.Nullable;

/**
 * Gives a queue an iterator that finds no further message while the queue's {@link ReadAheadWindow} is full. Artemis reads ahead
 * through {@code tryNext}; operations that go through the whole queue, such as deleting it, use {@code hasNext} and are not limited.
 */
final class ReadAheadSubscription extends ForwardingPageSubscription implements PagedPull.Reader {
    private final PageSubscription pages;
    private final ReadAheadBudget budget;
    private @Nullable ReadAheadWindow window;

    // Written on the executor of the paging store, through which each round of a pull passes.
    private long reads;
    private long denials;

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
    public long reads() {
        return reads;
    }

    @Override
    public long denials() {
        return denials;
    }

    @Override
    public boolean isLocked() {
        return ((ReentrantLock) ArtemisFields.QUEUE_DEPAGE_LOCK.get((QueueImpl) pages.getQueue())).isLocked();
    }

    @Override
    public void after(Duration pause, Runnable task) {
        budget.after(pause, () -> pages.getQueue().getExecutor().execute(task));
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
            if (pages.isStorePaging() && !budget.mayRead(limit)) {
                denials++;
                return NextResult.noElements;
            }
            var result = all.tryNext();
            if (result != NextResult.noElements) {
                reads++;
            }
            return result;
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

        @Override
        public PagePosition getPosition() {
            return all.getPosition();
        }

        @Override
        public void setPosition(PagePosition position) {
            all.setPosition(position);
        }
    }
}
