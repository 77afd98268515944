/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BucketReaderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** Longer than the time allowed for reading one batch. */
    private static final Duration BUSY = Duration.ofMillis(60);

    @Test
    void consumedMessagesAreNotRereadWhenPageIsDeletedUnderReader(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.withClock(InstantSource.fixed(Instant.EPOCH.plusSeconds(1)), home)) {
            engine.create();
            for (var i = 0; i < 6; i++) {
                engine.sendTo("orders", "message " + i, Duration.ofHours(3));
            }
            var bucket = (BucketQueue) engine.buckets().get(0);
            try (var busy = new BucketReader(bucket, planner(BUSY));
                    var other = new BucketReader(bucket, planner(Duration.ZERO))) {
                assertThat(busy.next()).hasSize(1);

                var consumed = readRemaining(other);
                assertThat(consumed).hasSize(6);
                for (var waiting : consumed) {
                    bucket.acknowledge(waiting.ref());
                    busy.markAcknowledged(waiting.position());
                }
                var page = consumed.get(0).ref().getPagedMessage().getPageNumber();
                await().atMost(PATIENCE).until(() -> !bucket.getPagingStore().checkPageFileExists(page));

                assertThat(readRemaining(busy)).isEmpty();
            }
        }
    }

    private static List<BucketEntry> readRemaining(BucketReader reader) {
        var rest = new ArrayList<BucketEntry>();
        do {
            rest.addAll(reader.next());
        } while (!reader.isAtEnd());
        return rest;
    }

    /** Returns a planner that takes the given time for each message. */
    private static DeliveryPlanner planner(Duration time) {
        var destinations = new DelayDestinations() {
            @Override
            public void postpone(Transaction tx, Queue queue, MessageReference ref, boolean delivering) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Optional<Destination> find(long queueId) {
                LockSupport.parkNanos(time.toNanos());
                return Optional.empty();
            }

            @Override
            public HiddenMessageTotals hidden() {
                throw new UnsupportedOperationException();
            }

            @Override
            public long visibleId(Message message, long id) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void setVisibleId(Message message, long id, long shownId) {
                throw new UnsupportedOperationException();
            }
        };
        return new DeliveryPlanner(destinations, (queueId, message) -> false);
    }
}
