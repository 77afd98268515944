/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rewind while another operation works on the pages of its queue. */
final class RewindConflictTest {
    /** More turns of the paging thread than a rewind needs if it does not have to wait. */
    private static final int TURNS = 10;

    @TempDir
    Path home;

    @Test
    void changeOfPrioritiesDuplicatesNoMessage() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var queue = engine.gate();
            engine.send("consumed");
            engine.take("orders", 1);
            queue.pause();
            TestEngine.awaitExecutor(queue);
            engine.send("unread");
            var reached = new CompletableFuture<Void>();
            var released = new CompletableFuture<Boolean>();
            var holding = new PredicateMessageFilter(message -> {
                reached.complete(null);
                return released.join();
            });
            var change = new FutureTask<>(() -> queue.changeReferencesPriority(holding, (byte) 9));
            new Thread(change, "change of priorities").start();

            CompletionStage<Void> rewind;
            try {
                now(reached);
                rewind = startRewind(engine);
                for (var turn = 0; turn < TURNS; turn++) {
                    TestEngine.awaitExecutor(queue);
                }
            } finally {
                released.complete(false);
            }
            change.get();
            now(rewind);
            queue.resume();

            assertThat(engine.take("orders", 2)).containsExactly("consumed", "unread");
        }
    }

    @Test
    void rewindFailsIfItsQueueIsDeletedBeforeItsTurn() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var queue = engine.gate();
            var released = new CompletableFuture<Void>();
            queue.getExecutor().execute(released::join);
            var deletion = new FutureTask<>(() -> now(engine.broker().delete(engine.orders())));

            CompletionStage<Void> rewind;
            try {
                rewind = startRewind(engine);
                new Thread(deletion, "deletion").start();
                await().until(queue::isClosed);
            } finally {
                released.complete(null);
            }
            deletion.get();

            assertThatThrownBy(() -> now(rewind)).hasMessageContaining("deleted");
        }
    }

    /** Unlike the broker's method, this has passed the rewind to the paging thread when it returns. */
    private static CompletionStage<Void> startRewind(TestEngine engine) {
        return engine.server().getBrokerQueuePlugins().stream()
                .filter(RewindEngine.class::isInstance)
                .map(RewindEngine.class::cast)
                .findAny()
                .orElseThrow()
                .rewind(engine.gate(), Instant.EPOCH, "test");
    }
}
