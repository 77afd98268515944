/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.queue.MessageEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the message count of a queue stays correct when its address stops paging in the middle of a commit. */
final class PageCounterTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    @TempDir
    Path home;

    @Test
    void countIsCorrectWhenPagingStopsWhileAcknowledgementsAreCommitted() throws Exception {
        try (var engine = pagingEngine()) {
            engine.send("a", "b", "c");
            var queue = engine.gate();
            var tx = new PausingTransaction(engine, "PageCursorTX", () -> awaitEndOfPaging(engine));
            try (var messages = queue.getPageSubscription().iterator(true)) {
                while (messages.hasNext()) {
                    var ref = messages.next();
                    RemovalReasons.state(ref, MessageEnd.PURGED);
                    queue.acknowledge(tx, ref, AckReason.KILLED, null, false);
                }
            }

            tx.commitAndWait();

            assertCountsTheNextPagedMessage(engine);
        }
    }

    @Test
    void countIsCorrectWhenMessageIsConsumedBeforeItsCommitFinishes() throws Exception {
        try (var engine = pagingEngine()) {
            var server = engine.server();
            var tx = new PausingTransaction(engine, "FinishPageMessageOperation", () -> {
                engine.take("orders", 1);
                awaitEndOfPaging(engine);
            });
            var message = new CoreMessage(server.getStorageManager().generateID(), 100)
                    .setAddress("orders")
                    .setRoutingType(RoutingType.ANYCAST)
                    .setDurable(true);
            server.getPostOffice().route(message, tx, false);

            tx.commitAndWait();

            assertCountsTheNextPagedMessage(engine);
        }
    }

    /**
     * Pages one more message and checks the count. Artemis ignores the counter while the address is not paging, so an
     * error appears only when it pages again.
     */
    private static void assertCountsTheNextPagedMessage(TestEngine engine) throws Exception {
        engine.gate().getPagingStore().disableCleanup();
        engine.gate().getPagingStore().startPaging();
        engine.send("next");
        assertThat(engine.gate().getMessageCount()).isEqualTo(1);
    }

    private TestEngine pagingEngine() throws Exception {
        var engine = TestEngine.inMemory(home);
        engine.create();
        engine.gate().getPagingStore().disableCleanup();
        engine.gate().getPagingStore().startPaging();
        return engine;
    }

    private static void awaitEndOfPaging(TestEngine engine) {
        var store = engine.gate().getPagingStore();
        await().atMost(WAIT).until(() -> {
            store.enableCleanup();
            store.flushExecutors();
            return !store.isStorePaging();
        });
        store.flushExecutors();
    }

    /** Simulates a committing thread that is descheduled right after one of Artemis' commit operations. */
    private static final class PausingTransaction extends TransactionImpl {
        private final String operationName;
        private final Runnable duringPause;
        private final CompletableFuture<Void> pause = new CompletableFuture<>();

        PausingTransaction(TestEngine engine, String operationName, Runnable duringPause) {
            super(engine.server().getStorageManager());
            this.operationName = operationName;
            this.duringPause = duringPause;
        }

        @Override
        public synchronized void addOperation(TransactionOperation operation) {
            super.addOperation(operation);
            if (operation.getClass().getSimpleName().equals(operationName)) {
                afterCommit(() -> pause.completeAsync(() -> {
                            duringPause.run();
                            return null;
                        })
                        .exceptionally(reportedByCommitAndWait -> null)
                        .join());
            }
        }

        void commitAndWait() throws Exception {
            var committed = new CompletableFuture<Void>();
            afterCommit(() -> committed.complete(null));
            commit();
            CompletableFuture.allOf(pause, committed).get(2 * WAIT.toSeconds(), TimeUnit.SECONDS);
        }

        private void afterCommit(Runnable task) {
            super.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction tx) {
                    task.run();
                }
            });
        }
    }
}
