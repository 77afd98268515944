/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.DelayHorizon;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.RewindPreview;
import io.quorummq.core.queue.TimingStatistics;
import io.quorummq.core.queue.TimingStatistics.LatenessCount;
import io.quorummq.core.queue.TimingStatistics.LeaseStatistics;
import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.queue.UnreadableStatus;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.trace.Traces;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MetricsTest {
    private static final Instant NOON = Instant.parse("2026-05-01T12:00:00Z");

    private Optional<Broker> active = Optional.empty();
    private final Metrics metrics = new Metrics(() -> active);

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void leaderReportsDelayedCountsAndNextDueTime() {
        active = Optional.of(new FixedMetricsBroker(figures(Optional.of(NOON.plusMillis(90_500)), 1)));

        assertThat(lines("quorummq_delayed"))
                .containsExactlyInAnyOrder(
                        "quorummq_delayed_messages{horizon=\"memory\"} 1.0",
                        "quorummq_delayed_messages{horizon=\"1m\"} 2.0",
                        "quorummq_delayed_messages{horizon=\"1h\"} 3.0",
                        "quorummq_delayed_messages{horizon=\"1d\"} 4.0",
                        "quorummq_delayed_messages{horizon=\"30d\"} 5.0",
                        "quorummq_delayed_messages{horizon=\"later\"} 6.0",
                        "quorummq_delayed_next_seconds 90.5",
                        "quorummq_delayed_counted 1.0",
                        "quorummq_delayed_delivered_total{late=\"0.1s\"} 1.0",
                        "quorummq_delayed_delivered_total{late=\"60s\"} 2.0",
                        "quorummq_delayed_delivered_total{late=\"more\"} 3.0",
                        "quorummq_delayed_moves_total 8.0");
    }

    @Test
    void leaderReportsLeaseCounts() {
        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 1)));

        assertThat(lines("quorummq_leases"))
                .containsExactlyInAnyOrder(
                        "quorummq_leases 10.0", "quorummq_leases_bytes 11.0", "quorummq_leases_expired_total 12.0");
    }

    @Test
    void leaderReportsQueuesNotVisibleToCmqClients() {
        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 1)));

        assertThat(lines("quorummq_other"))
                .containsExactly("quorummq_other_queue_messages{address=\"news\",queue=\"reader.all\"} 7.0");

        active = Optional.empty();
        assertThat(lines("quorummq_other")).isEmpty();
    }

    @Test
    void unreadableItemsAreAllCountedButNamedOnlyForVisibleQueues() {
        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 1)));

        assertThat(lines("quorummq_unreadable")).contains("quorummq_unreadable_items{kind=\"message\"} 5.0");
        assertThat(lines("quorummq_queue_unreadable"))
                .containsExactly(
                        "quorummq_queue_unreadable_items{id=\"17\",kind=\"message\",queue=\"reader.all\"} 2.0");
        active = Optional.empty();
        assertThat(metrics.scrape()).doesNotContain("unreadable");
    }

    @Test
    void nextDueTimeIsNegativeWhenOverdueAndNaNWhenAbsent() {
        active = Optional.of(new FixedMetricsBroker(figures(Optional.of(NOON.minusSeconds(3)), 1)));
        assertThat(lines("quorummq_delayed_next")).containsExactly("quorummq_delayed_next_seconds -3.0");

        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 1)));
        assertThat(lines("quorummq_delayed_next")).containsExactly("quorummq_delayed_next_seconds NaN");
    }

    @Test
    void followerReportsNothingAndNextBrokerRestartsCounters() {
        assertThat(lines("quorummq_delayed")).isEmpty();
        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 5)));
        assertThat(lines("quorummq_delayed_delivered_total{late=\"0.1s\"}")).hasSize(1);

        active = Optional.empty();
        assertThat(lines("quorummq_delayed")).isEmpty();
        assertThat(lines("quorummq_leases")).isEmpty();

        active = Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 2)));
        assertThat(lines("quorummq_delayed_delivered_total{late=\"0.1s\"}"))
                .containsExactly("quorummq_delayed_delivered_total{late=\"0.1s\"} 2.0");
    }

    @Test
    void seriesGetShardLabelOnceThereAreSeveralShards() {
        var brokers = new ArrayList<Optional<Broker>>();
        brokers.add(Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 1))));
        try (var sharded = new Metrics(new ShardBrokers(brokers::size, tenant -> 0, brokers::get))) {
            var punctual = "quorummq_delayed_delivered_total{late=\"0.1s\"";
            assertThat(lines(sharded, punctual)).containsExactly(punctual + "} 1.0");

            brokers.add(Optional.empty());
            brokers.add(Optional.of(new FixedMetricsBroker(figures(Optional.empty(), 3))));
            assertThat(lines(sharded, punctual))
                    .containsExactly(punctual + ",shard=\"0\"} 1.0", punctual + ",shard=\"2\"} 3.0");

            brokers.set(0, Optional.empty());
            assertThat(lines(sharded, punctual)).containsExactly(punctual + ",shard=\"2\"} 3.0");
            assertThat(lines(sharded, "quorummq_queue")).isEmpty();
        }
    }

    private List<String> lines(String prefix) {
        return lines(metrics, prefix);
    }

    private static List<String> lines(Metrics metrics, String prefix) {
        return metrics.scrape().lines().filter(line -> line.startsWith(prefix)).toList();
    }

    private static TimingStatistics figures(Optional<Instant> next, long punctual) {
        return new TimingStatistics(
                NOON,
                Map.of(
                        DelayHorizon.MEMORY, 1L,
                        DelayHorizon.MINUTE, 2L,
                        DelayHorizon.HOUR, 3L,
                        DelayHorizon.DAY, 4L,
                        DelayHorizon.MONTH, 5L,
                        DelayHorizon.LATER, 6L),
                next,
                List.of(
                        new LatenessCount(Optional.of(Duration.ofMillis(100)), punctual),
                        new LatenessCount(Optional.of(Duration.ofMinutes(1)), 2),
                        new LatenessCount(Optional.empty(), 3)),
                8,
                true,
                new LeaseStatistics(10, 11, 12));
    }

    /** A broker without CMQ queues that reports the given delay and lease metrics. */
    private record FixedMetricsBroker(TimingStatistics timeFigures) implements Broker {
        @Override
        public Traces traces() {
            return (destination, query) -> CompletableFuture.failedStage(new UnsupportedOperationException());
        }

        @Override
        public QueueManagement management(String account) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Inventory inventory(String account) {
            return new FixedInventory(List.of(FixedInventory.queue("reader.all", 7)));
        }

        @Override
        public TopicBroker topics() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<QueueRecord> queues() {
            return List.of();
        }

        @Override
        public List<UnreadableStatus> unreadableItems() {
            return List.of(
                    new UnreadableStatus(UnreadableKind.MESSAGE, "reader.all", 2, List.of("17", "18"), "bad"),
                    new UnreadableStatus(UnreadableKind.MESSAGE, "acme.orders", 3, List.of("19"), "bad"));
        }

        @Override
        public List<NonCmqQueue> otherQueues() {
            return List.of(new NonCmqQueue("reader.all", "news", 7));
        }

        @Override
        public Optional<QueueRecord> find(QueueName name) {
            return Optional.empty();
        }

        @Override
        public CompletionStage<QueueRecord> create(QueueName name, QueueAttributes attributes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<QueueRecord> update(QueueRecord queue, QueueAttributes attributes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> countTooOld(QueueRecord queue, QueueAttributes attributes, int messagesMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> delete(QueueRecord queue) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<RewindPreview> previewRewind(QueueRecord queue, Instant since) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> rewind(QueueRecord queue, Instant since) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> clear(QueueRecord queue) {
            throw new UnsupportedOperationException();
        }

        @Override
        public QueueCounts counts(QueueRecord queue) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<MessageId>> send(QueueRecord queue, List<NewMessage> messages) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<MessageId>> sendOnce(
                QueueRecord queue, List<NewMessage> messages, DeduplicationId id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<List<Delivery>> receive(
                QueueRecord queue, int max, Duration wait, Duration visibility, Receiver receiver) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LeaseControl leases(QueueRecord queue) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<ReceiptHandle>> deleteLeased(QueueRecord queue, List<ReceiptHandle> handles) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int receiveCount(QueueRecord queue, long storedId) {
            throw new UnsupportedOperationException();
        }
    }
}
