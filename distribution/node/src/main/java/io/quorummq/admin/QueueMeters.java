/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.management.DeliveryStatus;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.QueueStatistics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Maintains per-queue meters for durable queues, whether or not CMQ callers can see them. The number of reported queues
 * is limited to keep scrapes manageable.
 */
final class QueueMeters {
    /**
     * The number of CMQ queues that are always reported, chosen in name order. Up to the same number of the remaining
     * queues are also reported, those with the most messages first.
     */
    private static final int QUEUES_MAX = 2_000;

    /** A name is repeated in every series of its queue, so the longer names share one budget. */
    private static final int SHORT_NAME_CHARACTERS_MAX = 200;

    private static final int LONG_NAMES_CHARACTERS_MAX = 200_000;

    private final MeterRegistry registry;
    private final Tags labels;
    private final Map<String, ReportedQueue> shown = new HashMap<>();
    private final MultiGauge queues;
    private final MultiGauge omitted;
    private final MultiGauge connections;
    private long now;

    QueueMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
        queues = MultiGauge.builder("quorummq.queues")
                .description("Number of durable queues and subscriptions")
                .tags(labels)
                .register(registry);
        omitted = MultiGauge.builder("quorummq.queues.omitted")
                .description("Number of queues for which no per-queue metrics are reported")
                .tags(labels)
                .register(registry);
        connections = MultiGauge.builder("quorummq.connections")
                .description("Number of client connections, excluding those of the CMQ API")
                .tags(labels)
                .register(registry);
    }

    /**
     * Updates the meters from the given statistics and removes the meters of queues that are no longer included. The
     * queues named in {@code others}, which ListQueue omits by default, are reported only if they are among the
     * largest.
     */
    void refresh(long time, List<QueueSummary> figures, Set<String> others, int connected) {
        now = time;
        var all = figures.stream().filter(QueueSummary::isDurable).toList();
        var chosen = new HashMap<String, QueueSummary>();
        all.stream()
                .filter(queue -> !queue.id().isEmpty() && !others.contains(queue.name()))
                .limit(QUEUES_MAX)
                .forEach(queue -> chosen.put(queue.name(), queue));
        all.stream()
                .filter(queue -> !chosen.containsKey(queue.name()))
                .sorted(Comparator.comparingLong(queue -> -queue.counts().messages()))
                .limit(QUEUES_MAX)
                .toList()
                .forEach(queue -> chosen.put(queue.name(), queue));
        omitLongestNames(chosen.keySet());
        updateReportedQueues(chosen);
        set(queues, all.size());
        set(omitted, all.size() - chosen.size());
        set(connections, connected);
    }

    /** Removes all queue metrics, which only the leader reports. */
    void clear() {
        updateReportedQueues(Map.of());
        List.of(queues, omitted, connections).forEach(gauge -> gauge.register(List.of(), true));
    }

    private static void omitLongestNames(Set<String> names) {
        var longNames = names.stream()
                .filter(name -> name.length() > SHORT_NAME_CHARACTERS_MAX)
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .toList();
        var characters = 0L;
        for (var name : longNames) {
            characters += name.length();
            if (characters > LONG_NAMES_CHARACTERS_MAX) {
                names.remove(name);
            }
        }
    }

    private static void set(MultiGauge gauge, int value) {
        gauge.register(List.of(MultiGauge.Row.of(Tags.empty(), value)), true);
    }

    private void updateReportedQueues(Map<String, QueueSummary> chosen) {
        shown.forEach((name, queue) -> {
            if (!chosen.containsKey(name)) {
                queue.meters.forEach(registry::remove);
            }
        });
        shown.keySet().retainAll(chosen.keySet());
        chosen.forEach((name, summary) ->
                shown.computeIfAbsent(name, ReportedQueue::new).update(summary));
    }

    /** The meters of one reported queue. */
    private final class ReportedQueue {
        private static final String DEPTH =
                "Messages in a queue by state (visible, leased, delayed); the state paged counts how"
                        + " many of these are in page files";

        private final String queue;
        private final List<Meter> meters = new ArrayList<>();
        private QueueStatistics counts = QueueStatistics.NONE;
        private DeliveryStatus delivery = DeliveryStatus.IDLE;
        private Duration retention = Duration.ZERO;

        ReportedQueue(String queue) {
            this.queue = queue;
            gauge("quorummq.queue.messages", DEPTH, QueueStatistics::visible, "state", "visible");
            gauge("quorummq.queue.messages", DEPTH, QueueStatistics::leased, "state", "leased");
            gauge("quorummq.queue.messages", DEPTH, QueueStatistics::delayed, "state", "delayed");
            gauge("quorummq.queue.messages", DEPTH, QueueStatistics::paged, "state", "paged");
            gauge(
                    "quorummq.queue.consumers",
                    "Consumers of a queue; all waiting CMQ callers count as one consumer",
                    QueueStatistics::consumers);
            gauge(
                    "quorummq.queue.oldest.message.age.seconds",
                    "Time that the first visible message has been waiting in the queue",
                    all -> all.age(now) / 1000.0);
            gauge(
                    "quorummq.queue.retention.seconds",
                    "Age at which a queue deletes a message that has not been consumed; 0 if it never does",
                    _ -> (double) retention.toSeconds());
            counter(
                    "quorummq.queue.added",
                    "Messages added to a queue since this node became the leader",
                    QueueStatistics::added);
            counter(
                    "quorummq.queue.acknowledged",
                    "Messages acknowledged by consumers since this node became the leader",
                    QueueStatistics::acknowledged);
            counter(
                    "quorummq.queue.expired",
                    "Messages that expired since this node became the leader",
                    QueueStatistics::expired);
            counter(
                    "quorummq.queue.dead.lettered",
                    "Messages dead-lettered or discarded by a queue since this node became the leader",
                    QueueStatistics::deadLettered);
            addDeliveryMeters();
        }

        private void addDeliveryMeters() {
            gauge(
                    "quorummq.queue.unacknowledged.age.seconds",
                    "Longest time for which a consumer of a queue has had the same oldest unacknowledged message",
                    _ -> delivery.unacknowledgedAge(now) / 1000.0);
            gauge(
                    "quorummq.queue.stuck.consumers",
                    "Consumers that have had the same oldest unacknowledged message for five minutes, in a queue"
                            + " without an acknowledgement timeout",
                    _ -> delivery.stuckConsumers());
            counter(
                    "quorummq.queue.ack.timeouts",
                    "Consumers disconnected by a queue's acknowledgement timeout since this node became the leader",
                    _ -> (double) delivery.ackTimeouts());
            counter(
                    "quorummq.queue.retries",
                    "Failed deliveries after which the message stayed in its queue, since this node became the leader",
                    _ -> (double) delivery.retries());
            gauge("quorummq.queue.paused", "1 if a queue is paused, otherwise 0", _ -> delivery.isPaused() ? 1 : 0);
        }

        void update(QueueSummary summary) {
            counts = summary.counts();
            delivery = summary.delivery();
            retention = summary.retention();
        }

        private void gauge(String name, String about, ToDoubleFunction<QueueStatistics> figure, String... tags) {
            meters.add(Gauge.builder(name, this, one -> figure.applyAsDouble(one.counts))
                    .description(about)
                    .tag("queue", queue)
                    .tags(tags)
                    .tags(labels)
                    .register(registry));
        }

        private void counter(String name, String about, ToDoubleFunction<QueueStatistics> figure) {
            meters.add(FunctionCounter.builder(name, this, one -> figure.applyAsDouble(one.counts))
                    .description(about)
                    .tag("queue", queue)
                    .tags(labels)
                    .register(registry));
        }
    }
}
