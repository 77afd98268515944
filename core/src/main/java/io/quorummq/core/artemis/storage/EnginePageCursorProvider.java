/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import java.util.List;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageCursorProviderImpl;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServerLogger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which paged messages the queues of one address have consumed. It replaces Artemis' deletion of pages, which
 * stops at an unreadable large message.
 */
@SuppressWarnings("this-escape") // The receivers only keep the reference.
public class EnginePageCursorProvider extends PageCursorProviderImpl {
    private final PagingStore store;

    public EnginePageCursorProvider(PagingStore store, StorageManager storage) {
        super(store, storage);
        this.store = store;
    }

    @Override
    public synchronized PageSubscription createSubscription(long id, @Nullable Filter filter, boolean isPersistent) {
        var subscription = super.createSubscription(id, filter, isPersistent);
        addQueues(1);
        return subscription;
    }

    @Override
    public void close(PageSubscription subscription) {
        var isOpen = getSubscription(subscription.getId()) != null;
        super.close(subscription);
        if (isOpen) {
            addQueues(-1);
        }
    }

    /** Deletes consumed pages with the files of their large messages. Artemis would stop at an unreadable one. */
    @Override
    protected void finishCleanup(List<Page> consumed) {
        try {
            for (var page : consumed) {
                page.close(false, false);
                page.delete(PageRecordReader.readAll(page, storageManager, true));
                onDeletePage(page);
            }
        } catch (Exception e) {
            ActiveMQServerLogger.LOGGER.problemCleaningPageAddress(store.getAddress(), e);
        }
    }

    private void addQueues(int difference) {
        if (store instanceof EnginePagingStore pages) {
            pages.addQueues(difference);
        }
    }

    /**
     * Skips this cleanup if the address continues paging, because Artemis would start a new page every time all
     * messages have been consumed.
     */
    @Override
    protected void cleanupComplete(List<PageSubscription> queues) throws Exception {
        if (!(store instanceof EnginePagingStore pages) || (!pages.hasKeeper() && pages.hasRoomToStopPaging())) {
            super.cleanupComplete(queues);
        }
    }
}
