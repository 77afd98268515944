/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.artemis.EngineWithHeldLog;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a backlog is deleted no faster than the deletions are stored, because otherwise the whole backlog would be
 * in the heap at once.
 */
@Tag("slow")
@LongGroup.Replication
final class ThrottlingDeletionFilterTest {
    private static final int MESSAGES = 2000;
    private static final int BODY_BYTES = 30_000;

    @Test
    void deletionStopsReadingWhileItsWritesAreUncommitted(@TempDir Path directory) throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            var log = held.log();
            send(held.fixture());
            var queue = held.engine().server().locateQueue(EngineFixture.PAGED);
            // Without a filter, the deletion would wait for the Raft log before reading anything.
            var all = FilterImpl.createFilter("AMQPriority >= 0");
            log.hold();
            var deletion = new FutureTask<>(() -> queue.deleteMatchingReferences(all));
            var thread = new Thread(deletion);
            thread.start();
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(thread.getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("waitOnOperations")));

            assertThat(deletion).isNotDone();
            assertThat(queue.getDeliveringCount()).isLessThan(MESSAGES * 3 / 4);

            log.release();
            assertThat(deletion.get(60, TimeUnit.SECONDS)).isEqualTo(MESSAGES);
            await().until(() -> queue.getMessageCount() == 0);
        }
    }

    private static void send(EngineFixture fixture) throws Exception {
        try (var connection = fixture.core();
                var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            var producer = session.createProducer(session.createQueue(EngineFixture.PAGED));
            var message = session.createBytesMessage();
            message.writeBytes(new byte[BODY_BYTES]);
            for (var i = 1; i <= MESSAGES; i++) {
                producer.send(message);
                if (i % 100 == 0) {
                    session.commit();
                }
            }
        }
    }
}
