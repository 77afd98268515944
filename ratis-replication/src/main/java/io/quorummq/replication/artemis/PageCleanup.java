/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.EngineCursors;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.utils.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the file of a page before the records of what was consumed from it. Artemis has the file deleted once its earlier
 * writes are durable, and deletes the records at once: a leader that dies in between leaves a page to its successor of which
 * nothing seems to be consumed, and every message on it that was sent without a transaction is delivered again.
 */
final class PageCleanup extends EngineCursors {
    private static final Logger LOG = LoggerFactory.getLogger(PageCleanup.class);

    private final PagingStore store;
    private final StorageManager storage;
    /** Whether the current page was left because of a write, after which nobody may look at it again. */
    private volatile boolean postponed;

    PageCleanup(PagingStore store, StorageManager storage) {
        super(store, storage);
        this.store = store;
        this.storage = storage;
    }

    /**
     * When the engine starts, all addresses are cleaned up by one thread. Each in a context of its own, as later on: else one would wait
     * with its records for what another has written, and a page that is deleted already would be deleted, and counted, once more.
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
    }

    /**
     * Stops before the current page while something is about to be written to it. Where no queue reads the address any more, Artemis
     * would put a new page into its place until there is nothing left to write, and what is left is written by this very thread.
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
        // asked after that, so that either we see the last write or it sees that we wait
        if (postponed && !store.hasPendingIO()) {
            postponed = false;
        }
        super.cleanupRegularStream(removed, removedIds, subscriptions, postponed ? current - 1 : lastPage, firstPage);
    }

    /** Nothing is pending any more. Does not block. */
    void resume() {
        if (postponed) {
            try {
                var unused = scheduleCleanup();
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Could not schedule the page cleanup of address {}; it will run at the next start",
                        store.getAddress(),
                        e);
            }
        }
    }

    /** Waits for what the deletion of the file waits for, behind it. */
    @Override
    protected void onDeletePage(Page deleted) {
        storage.afterCompleteOperations(new IOCallback() {
            @Override
            public void done() {
                deleteRecords(deleted);
            }

            @Override
            public void onError(int code, String message) {
                LOG.debug("Keeping the records of {} because its file was not deleted: {}", deleted, message);
            }
        });
    }

    private void deleteRecords(Page deleted) {
        try {
            super.onDeletePage(deleted);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the acknowledgement records of deleted page {}; they are kept until the"
                            + " next start",
                    deleted,
                    e);
        }
    }
}
