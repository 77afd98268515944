/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.queue.DepageLock;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PagePositionImpl;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * Rewinds a queue by discarding the acknowledgements of messages produced since a given time, so that the queue reads
 * their pages again. The change is stored in one transaction. Messages that consumers currently hold stay with them.
 *
 * <p>Consumers go on acknowledging meanwhile. The acknowledgements of a page are therefore read once, and only those
 * that were seen then are discarded, in the journal and in memory.
 */
final class RewindOperation {
    /**
     * The number of delivery rounds to wait for. Artemis moves the messages that it has read into the queue in batches,
     * and no more than one read is in flight.
     */
    private static final int PORTIONS = 3;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ActiveMQServer server;
    private final GateQueue queue;
    private final PageRetention retention;
    private final PageSubscriptionImpl cursor;
    private final long since;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final List<PageChange> changes = new ArrayList<>();
    /** Whether the transaction has anything to store. Messages that were not consumed only have to be read again. */
    private boolean isStored;

    private long clearedBelow;

    /**
     * Prepares a rewind of the queue.
     *
     * @param since the production time of the first message to replay, in milliseconds on the cluster clock
     */
    RewindOperation(ActiveMQServer server, GateQueue queue, PageRetention retention, long since) {
        this.server = server;
        this.queue = queue;
        this.retention = retention;
        this.cursor = retention.cursor();
        this.since = since;
    }

    /** Runs the rewind and returns a future that completes when it is durable. */
    CompletableFuture<Void> run(String client) {
        queue.beginRewind();
        afterDeliveryRounds(PORTIONS, () -> attempt(client));
        return done;
    }

    /**
     * Rewinds, or tries again later if another operation is reading the queue's pages. That can take long, and this
     * thread also writes the pages for producers.
     */
    private void attempt(String client) {
        var isPostponed = false;
        try (var operation = new StorageOperation(server)) {
            if (DepageLock.runIfFree(queue, this::perform)) {
                // Traced before the first delivery. The event follows the commit in the Raft log, so it is lost if the
                // commit is lost.
                queue.trace().rewound(Instant.ofEpochMilli(since), client);
                operation.whenDurable(() -> done.complete(null), done::completeExceptionally);
            } else {
                BackgroundTasks.after(
                        server.getScheduledPool(),
                        RETRY_PAUSE,
                        () -> afterDeliveryRounds(PORTIONS, () -> attempt(client)));
                isPostponed = true;
            }
        } catch (Throwable e) {
            done.completeExceptionally(e);
        } finally {
            if (!isPostponed) {
                queue.endRewind();
            }
        }
    }

    /**
     * Runs the action after the given number of delivery rounds. It runs on the paging thread, like everything else
     * that moves messages of a paged queue.
     */
    private void afterDeliveryRounds(int portions, Runnable then) {
        if (portions == 0) {
            then.run();
            return;
        }
        queue.deliverAsync();
        try {
            retention.store().execute(() -> afterDeliveryRounds(portions - 1, then));
        } catch (RejectedExecutionException stopping) {
            done.completeExceptionally(stopping);
        }
    }

    private void perform() throws Exception {
        if (queue.isClosed()) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", queue.getName());
        }
        clearedBelow = queue.clearedBelow();
        queue.pollArrivals();
        retention.closePage();
        var ready = takeReady();
        var tx = new TransactionImpl(server.getStorageManager());
        var store = retention.store();
        for (var page = store.getFirstPage(); page < store.getCurrentWritingPage(); page++) {
            rewind(page, ready.getOrDefault(page, new BitSet()), tx);
        }
        if (changes.isEmpty()) {
            return;
        }
        if (isStored) {
            tx.setContainsPersistent();
        }
        tx.commit();
        for (var change : changes) {
            // Counted at once, because a consumer can acknowledge a replayed message before the commit is complete.
            queue.ledger().entered(change.messages, null);
            cursor.getCounter().increment(null, change.messages, change.bytes);
            change.apply();
        }
        retention.reader().readAgain();
    }

    /**
     * Removes the affected messages that no consumer holds from the queue, so that they are read again in their
     * original order.
     */
    private Map<Long, BitSet> takeReady() {
        var ready = new HashMap<Long, BitSet>();
        for (var ref : queue.take(this::isAffected, Integer.MAX_VALUE, false)) {
            queue.groups().finish(ref); // The replayed messages of its group come first.
            var message = ((PagedReference) ref).getPagedMessage();
            ready.computeIfAbsent(message.getPageNumber(), page -> new BitSet()).set(message.getMessageNumber());
        }
        return ready;
    }

    private boolean shouldReplay(PagedMessage message) {
        return PageRetention.produced(message) >= since && message.getMessage().getMessageID() >= clearedBelow;
    }

    private boolean isAffected(MessageReference ref) {
        return ref.isPaged() && MessageMapper.producedMillis(ref.getMessage()) >= since;
    }

    private void rewind(long page, BitSet ready, Transaction tx) throws Exception {
        var consumed = cursor.locatePageInfo(page);
        if (consumed == null) {
            return;
        }
        var change = new PageChange(consumed, ready);
        if (consumed.getCompleteInfo() != null) {
            var kept = retention.retainedPage(page);
            if (kept == null || kept.messages() == 0 || kept.last() < since) {
                return;
            }
            change.forgetComplete(kept, tx);
        } else if (!change.forgetSome(tx)) {
            return;
        }
        changes.add(change);
    }

    private StorageManager storage() {
        return server.getStorageManager();
    }

    /** The changes that a rewind makes to one page. */
    private final class PageChange {
        private final PageCursorInfo before;
        private final long page;

        /** The messages that the queue must read again. Not needed for a fully consumed page. */
        private final BitSet again;

        /** The messages of a fully consumed page that stay consumed. */
        private final List<PagePosition> stay = new ArrayList<>();

        /** The number of all messages on a partly consumed page. */
        private int size;

        private int messages;
        private long bytes;

        PageChange(PageCursorInfo before, BitSet ready) {
            this.before = before;
            this.page = before.getPageId();
            this.again = ready;
        }

        /** Rewinds a fully consumed page, for which a single record marks all messages as consumed. */
        void forgetComplete(RetainedPage kept, Transaction tx) throws Exception {
            isStored = true;
            storage()
                    .deleteCursorAcknowledgeTransactional(
                            tx.getID(), before.getCompleteInfo().getRecordID());
            retention.deleteMetadata(tx, page);
            var elsewhere = retention.movedFrom(page);
            if (kept.first() >= since
                    && kept.firstId() >= clearedBelow
                    && !kept.hasTransactions()
                    && elsewhere.isEmpty()) {
                messages = kept.messages();
                bytes = kept.bytes();
                return;
            }
            var committed = new BitSet();
            try (var all = retention.messages(page).iterator()) {
                while (all.hasNext()) {
                    var message = all.next();
                    var number = message.getMessageNumber();
                    var isElsewhere = elsewhere.get(number);
                    if (!isElsewhere && kept.gone().get(number)) {
                        continue; // Artemis will skip this message again.
                    }
                    if (isElsewhere || !shouldReplay(message)) {
                        var position = new PagePositionImpl(page, number);
                        storage().storeCursorAcknowledgeTransactional(tx.getID(), cursor.getId(), position);
                        stay.add(position);
                    } else {
                        add(message, committed);
                    }
                }
            }
            settle(committed);
        }

        /** Rewinds a partly consumed page, which has one record per consumed message. */
        boolean forgetSome(Transaction tx) throws Exception {
            var consumed = consumed();
            if (consumed.isEmpty() && again.isEmpty()) {
                return false;
            }
            var elsewhere = retention.movedFrom(page);
            var committed = new BitSet();
            try (var all = retention.messages(page).iterator()) {
                while (all.hasNext()) {
                    var message = all.next();
                    var number = message.getMessageNumber();
                    var position = consumed.get(number);
                    size++;
                    if (position != null && shouldReplay(message) && !elsewhere.get(number) && !hasLease(message)) {
                        again.set(number);
                        add(message, committed);
                        isStored = true;
                        storage().deleteCursorAcknowledgeTransactional(tx.getID(), position.getRecordID());
                    }
                }
            }
            settle(committed);
            return true;
        }

        /** An acknowledgement ends the lease last, and would take a replayed message with it. */
        private boolean hasLease(PagedMessage message) {
            return queue.table().lease(message.getMessage().getMessageID()).isPresent();
        }

        private Map<Integer, PagePosition> consumed() {
            var consumed = new HashMap<Integer, PagePosition>();
            synchronized (before) {
                before.forEachAck((number, position) -> {
                    if (number >= 0 && position.getRecordID() >= 0) {
                        consumed.put(number, position);
                    }
                });
            }
            return consumed;
        }

        private void add(PagedMessage message, BitSet committed) throws Exception {
            messages++;
            bytes += message.getPersistentSize();
            if (message.getTransactionID() >= 0) {
                committed.set(message.getMessageNumber());
            }
        }

        /**
         * Erases the transaction IDs of the committed messages. This must happen before the rewind's transaction
         * commits; in the opposite order, a crash between the two steps would lose the messages.
         */
        private void settle(BitSet committed) throws Exception {
            retention.store().eraseTransactionIds(page, committed);
        }

        /** Updates Artemis' in-memory state to match what was stored. */
        void apply() throws Exception {
            if (before.getCompleteInfo() == null) {
                retention.reopened().reopen(before, again, size);
                return;
            }
            // No acknowledgement is in progress on a fully consumed page, so its state can be replaced.
            before.setCompleteInfo(null); // Its record is already deleted.
            var cached = retention.store().usePage(page, false);
            cursor.onDeletePage(cached == null ? retention.store().newPageObject(page) : cached);
            cursor.reloadPageInfo(page);
            stay.forEach(cursor::positionIgnored);
        }
    }
}
