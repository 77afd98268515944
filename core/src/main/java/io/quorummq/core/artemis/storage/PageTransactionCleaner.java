/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents the number of page transaction records from growing with the backlog. Artemis keeps a record of each
 * transaction, on the heap and in the journal, until its last paged message is consumed, and skips a paged message
 * whose transaction it does not know. When there are too many records, this class erases the transaction IDs from the
 * pages of all addresses and only then deletes the records. A crash in between leaves records without messages, which
 * Artemis deletes at the next start.
 */
public final class PageTransactionCleaner implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(PageTransactionCleaner.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /**
     * The estimated memory for one record, its entries in the engine and in the journal's index, and its entry here
     * during a cleanup round.
     */
    private static final int TRANSACTION_BYTES = 300;

    /** The upper limit regardless of heap size, because every failover has to load the records. */
    private static final int TRANSACTIONS_MAX = 20_000;

    private final ActiveMQServer server;
    private final long threshold;
    private volatile boolean isRunning;
    private volatile long remaining;
    private volatile boolean isClosed;
    private @Nullable ScheduledFuture<?> checks;

    public PageTransactionCleaner(ActiveMQServer server, MemoryBudget budget) {
        this.server = server;
        // The other half of the share is for the transactions that arrive during a round.
        this.threshold = Math.min(TRANSACTIONS_MAX, budget.count(Share.PAGE_TRANSACTIONS, 2 * TRANSACTION_BYTES));
    }

    @Override
    public void start() {
        checks = server.getScheduledPool()
                .scheduleWithFixedDelay(this::check, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void check() {
        var paging = server.getPagingManager();
        var count = paging.getTransactions().size();
        remaining = Math.min(remaining, count);
        if (isRunning || count < Math.max(threshold, remaining + threshold / 2) || paging.isDiskFull()) {
            return;
        }
        isRunning = true;
        var round = CompletableFuture.completedFuture(paging).thenCompose(this::clean);
        BackgroundTasks.whenDone(round, (done, failure) -> {
            if (failure != null && !isClosed) {
                LOG.warn(
                        "Failed to release the records of {} transactions with paged messages: {}. Will retry later.",
                        count,
                        FutureFailure.cause(failure).toString());
            }
            remaining = paging.getTransactions().size();
            isRunning = false;
        });
    }

    /**
     * Runs one cleanup round. The stores are listed after the transactions, so that they include all pages with
     * messages of the committed transactions.
     */
    private CompletableFuture<?> clean(PagingManager paging) {
        var committed = ConcurrentHashMap.<Long>newKeySet();
        paging.forEachTransaction((id, transaction) -> {
            if (transaction.isRollback()) {
                // It has no journal record, and its messages are still skipped once it is removed.
                paging.removeTransaction(id);
            } else if (transaction.isCommit()) {
                committed.add(id);
            }
        });
        CompletableFuture<?> erased = CompletableFuture.completedFuture(null);
        for (var address : paging.getStoreNames()) {
            if (address != null) { // A store that is removed concurrently leaves a null entry.
                var store = storeOf(paging, address);
                erased = erased.thenCompose(previous -> erase(store, committed));
            }
        }
        return erased.thenRun(() -> committed.forEach(id -> delete(paging, id)));
    }

    /**
     * Erases the transaction IDs from the pages of one store. Each page is a separate task, so that the address's
     * producers and consumers can make progress in between.
     */
    private CompletableFuture<?> erase(EnginePagingStore store, Set<Long> committed) {
        var executor = new FutureExecutor(store.getExecutor());
        var pages = store.transactionalPages();
        return executor.call(pages::candidates).thenCompose(candidates -> {
            CompletableFuture<?> erased = CompletableFuture.completedFuture(null);
            for (var page : candidates) {
                erased = erased.thenCompose(previous -> executor.call(() -> {
                    requireOpen();
                    pages.erase(page, committed);
                    return page;
                }));
            }
            return erased.thenRun(store::awaitReaders);
        });
    }

    private static EnginePagingStore storeOf(PagingManager paging, SimpleString address) {
        try {
            return (EnginePagingStore) paging.getPageStore(address);
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to open the paging store of address " + address
                            + " while cleaning up the records of transactions with paged messages",
                    e);
        }
    }

    private void delete(PagingManager paging, long id) {
        requireOpen();
        var transaction = paging.getTransaction(id);
        if (transaction != null) {
            transaction.onUpdate(transaction.getNumberOfMessages(), server.getStorageManager(), paging);
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException(
                    "the cleanup of page transaction records was canceled because the engine is stopping");
        }
    }

    @Override
    public void close() {
        isClosed = true;
        if (checks != null) {
            checks.cancel(false);
        }
    }
}
