/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.EnginePageCursorProvider;
import io.quorummq.core.artemis.storage.StorageCallback;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.utils.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up consumed pages, deleting a page file before the records of which of its messages were consumed. Artemis
 * deletes the file only once its earlier writes are durable, but deletes the records immediately. If the leader died in
 * between, its successor would find a page on which nothing appears to be consumed, and would redeliver every message
 * on it that was sent without a transaction.
 */
final class PageCleanup extends EnginePageCursorProvider {
    private static final Logger LOG = LoggerFactory.getLogger(PageCleanup.class);

    private final PagingStore store;
    private final StorageManager storage;
    /**
     * Whether the cleanup of the current page was postponed because of a pending write. Nothing else may trigger a
     * cleanup after that write.
     */
    private volatile boolean postponed;

    PageCleanup(PagingStore store, StorageManager storage) {
        super(store, storage);
        this.store = store;
        this.storage = storage;
    }

    /**
     * Runs the startup cleanup in its own operation context, as later cleanups do. At startup, one thread cleans up all
     * addresses. With a shared context, the record deletions of one address would wait for the writes of another, and a
     * page that is already deleted would be deleted and counted again.
     */
    @Override
    public void processReload() throws Exception {
        var earlier = storage.getContext();
        storage.setContext(storage.newSingleThreadContext());
        try {
            super.processReload();
        } finally {
            storage.setContext(earlier);
        }
        releaseSoon();
    }

    private void releaseSoon() {
        if (store instanceof ReplicatedPagingStore pages && !pages.isStorePaging()) {
            try {
                pages.execute(pages::releaseIfDrained);
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Keeping the paging directory of address {} because the engine is stopping",
                        store.getAddress(),
                        e);
            }
        }
    }

    /**
     * Skips the current page while a write to it is pending. If no queue reads the address any more, Artemis would keep
     * replacing the page with a new one until no write is pending, but the pending writes have to be performed by this
     * same thread.
     */
    @Override
    protected void cleanupRegularStream(
            List<Page> removed,
            LongHashSet removedIds,
            List<PageSubscription> subscriptions,
            long lastPage,
            long firstPage)
            throws Exception {
        var current = store.getCurrentWritingPage();
        postponed = lastPage > current;
        // Check after setting the flag, so that either this thread sees that the last write has completed or the writer
        // sees the flag.
        if (postponed && !store.hasPendingIO()) {
            postponed = false;
        }
        super.cleanupRegularStream(removed, removedIds, subscriptions, postponed ? current - 1 : lastPage, firstPage);
    }

    /** Resumes a postponed cleanup once no write is pending. Does not block. */
    void resume() {
        if (postponed) {
            try {
                var _ = scheduleCleanup();
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Could not schedule the page cleanup of address {}; it will run at the next start",
                        store.getAddress(),
                        e);
            }
        }
    }

    /**
     * Defers the deletion of the page's records until the operations that the file deletion waits for have completed,
     * so that it runs after the file deletion.
     */
    @Override
    protected void onDeletePage(Page deleted) {
        storage.afterCompleteOperations(new StorageCallback(
                () -> deleteRecords(deleted),
                (code, message) ->
                        LOG.debug("Keeping the records of {} because its file was not deleted: {}", deleted, message)));
    }

    private void deleteRecords(Page deleted) {
        try {
            super.onDeletePage(deleted);
            releaseSoon();
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the acknowledgement records of deleted page {}; they are kept until the"
                            + " next start",
                    deleted,
                    e);
        }
    }
}
