/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PageTransactionInfo;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts the paged messages of all addresses in the background after a start, because the stored counters are only
 * periodic snapshots. Afterward it deletes the transaction records and large message files that no message refers to.
 * An address whose count a client has asked for goes first.
 * It replaces Artemis' recount, which decodes every paged message and writes two transactions for every queue.
 */
public final class PageRecount {
    private static final Logger LOG = LoggerFactory.getLogger(PageRecount.class);

    private final PagingManager paging;
    private final StorageManager storage;
    private final Map<Long, PageTransactionInfo> transactions = new HashMap<>();
    private final Set<Long> unreferencedFiles = new HashSet<>();

    /** The addresses that are left to count. Guarded by this. */
    private final Set<AddressRecount> pending = new LinkedHashSet<>();

    /** The pending addresses that clients have asked for, in the order of the requests. Guarded by this. */
    private final Set<AddressRecount> requested = new LinkedHashSet<>();

    /** The number of addresses that have not been counted completely. */
    private int uncounted;

    public PageRecount(PagingManager paging, StorageManager storage) {
        this.paging = paging;
        this.storage = storage;
    }

    /** Lists the files that may be unreferenced. Must be called before the message journal is loaded. */
    public void listLargeMessageFiles() throws Exception {
        storage.recoverLargeMessagesOnFolder(unreferencedFiles);
    }

    /** Records that a message is in the journal or on a page. */
    public void keepFileOf(long messageId) {
        unreferencedFiles.remove(messageId);
    }

    /** Starts the recount. Must be called when the journals have been loaded, before any client is accepted. */
    public synchronized void start() {
        paging.forEachTransaction((id, transaction) -> {
            transactions.put(id, transaction);
            transaction.setOrphaned(true);
        });
        for (var address : paging.getStoreNames()) {
            var store = address == null ? null : storeOf(address);
            if (store instanceof EnginePagingStore pages && pages.isStorePaging()) {
                var recount = new AddressRecount(pages, transactions, this::keepFileOf);
                pending.add(recount);
                pages.onCountRequest(() -> prioritize(recount));
            } else if (store != null) {
                resetCounters(store);
            }
        }
        uncounted = pending.size();
        paging.execute(this::step);
    }

    private @Nullable PagingStore storeOf(SimpleString address) {
        try {
            return paging.getPageStore(address);
        } catch (Exception e) {
            throw new IllegalStateException("failed to open the paging store of address " + address, e);
        }
    }

    private static void resetCounters(PagingStore store) {
        store.getCursorProvider().forEachSubscription(queue -> {
            var counter = queue.getCounter();
            if (counter.getValue() != 0 || counter.getPersistentSize() != 0) {
                counter.markRebuilding();
                counter.finishRebuild();
            }
        });
        store.getCursorProvider().counterRebuildDone();
    }

    private synchronized void prioritize(AddressRecount recount) {
        if (pending.contains(recount)) {
            requested.add(recount);
        }
    }

    /** Counts one page at a time, so that a requested address does not wait for a large backlog of another. */
    private void step() {
        var recount = next();
        if (recount == null) {
            deleteUnreferenced();
            return;
        }
        if (advance(recount)) {
            remove(recount);
        }
        paging.execute(this::step);
    }

    private synchronized @Nullable AddressRecount next() {
        return (requested.isEmpty() ? pending : requested).stream().findFirst().orElse(null);
    }

    private synchronized void remove(AddressRecount recount) {
        pending.remove(recount);
        requested.remove(recount);
        recount.store().onCountRequest(() -> {});
    }

    /** Returns whether the count of the address has ended, in success or failure. */
    private boolean advance(AddressRecount recount) {
        try {
            if (!recount.countNextPage()) {
                return false;
            }
            uncounted--;
        } catch (Exception e) {
            LOG.atLevel(paging.isStarted() ? Level.WARN : Level.DEBUG)
                    .setCause(e)
                    .log(
                            "Failed to count the paged messages of address {}. Its message counts may be wrong, and its"
                                    + " consumed pages are kept, until the next failover or restart.",
                            recount.store().getAddress());
        }
        return true;
    }

    /** Does nothing unless every page was counted, because an unread page may refer to any record or file. */
    private void deleteUnreferenced() {
        if (uncounted > 0 || !paging.isStarted()) {
            return;
        }
        try {
            for (var transaction : transactions.values()) {
                if (transaction.isOrphaned()) {
                    transaction.onUpdate(transaction.getNumberOfMessages(), storage, paging);
                }
            }
            for (var id : unreferencedFiles) {
                storage.createFileForLargeMessage(id, true).delete();
            }
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete unreferenced large message files or transaction records. Will retry at the next start.",
                    e);
        }
        transactions.clear();
        unreferencedFiles.clear();
    }
}
