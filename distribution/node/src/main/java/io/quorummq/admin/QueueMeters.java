/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.management.Counts;
import io.quorummq.core.management.Inventory.QueueFigures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The figures of durable queues of every name, as many as a scrape bears. */
final class QueueMeters {
    /** So many of CMQ's queues by name are always shown, and as many of all others, the fullest first. */
    private static final int QUEUES_MAX = 2_000;

    private final MeterRegistry registry;
    private final Map<String, Shown> shown = new HashMap<>();
    private final MultiGauge queues;
    private final MultiGauge omitted;
    private final MultiGauge connections;
    private long now;

    QueueMeters(MeterRegistry registry) {
        this.registry = registry;
        queues = MultiGauge.builder("quorummq.queues")
                .description("Durable queues and subscriptions")
                .register(registry);
        omitted = MultiGauge.builder("quorummq.queues.omitted")
                .description("Queues that have no metrics of their own")
                .register(registry);
        connections = MultiGauge.builder("quorummq.connections")
                .description("Connections of all protocols but CMQ's")
                .register(registry);
    }

    /** Takes the figures of now; queues that are not among them are gone. */
    void refresh(long time, List<QueueFigures> figures, int connected) {
        now = time;
        var all = figures.stream().filter(QueueFigures::isDurable).toList();
        var chosen = new HashMap<String, Counts>();
        all.stream()
                .filter(queue -> !queue.id().isEmpty())
                .limit(QUEUES_MAX)
                .forEach(queue -> chosen.put(queue.name(), queue.counts()));
        all.stream()
                .filter(queue -> !chosen.containsKey(queue.name()))
                .sorted(Comparator.comparingLong(queue -> -queue.counts().messages()))
                .limit(QUEUES_MAX)
                .toList()
                .forEach(queue -> chosen.put(queue.name(), queue.counts()));
        show(chosen);
        set(queues, all.size());
        set(omitted, all.size() - chosen.size());
        set(connections, connected);
    }

    /** A node that does not lead has none. */
    void clear() {
        show(Map.of());
        List.of(queues, omitted, connections).forEach(gauge -> gauge.register(List.of(), true));
    }

    private static void set(MultiGauge gauge, int value) {
        gauge.register(List.of(MultiGauge.Row.of(Tags.empty(), value)), true);
    }

    private void show(Map<String, Counts> chosen) {
        shown.forEach((name, queue) -> {
            if (!chosen.containsKey(name)) {
                queue.meters.forEach(registry::remove);
            }
        });
        shown.keySet().retainAll(chosen.keySet());
        chosen.forEach((name, counts) -> shown.computeIfAbsent(name, Shown::new).counts = counts);
    }

    /** One queue with its meters. */
    private final class Shown {
        private static final String DEPTH =
                "Messages of a queue by state: visible, leased, delayed; and, of all these, how many lie on pages";
        private static final String MOVED =
                "Messages that came into a queue (added) and left it by consumers (acknowledged) since the start";

        private final String queue;
        private final List<Meter> meters = new ArrayList<>();
        private Counts counts = Counts.NONE;

        Shown(String queue) {
            this.queue = queue;
            gauge("quorummq.queue.messages", DEPTH, Counts::visible, "state", "visible");
            gauge("quorummq.queue.messages", DEPTH, Counts::leased, "state", "leased");
            gauge("quorummq.queue.messages", DEPTH, Counts::delayed, "state", "delayed");
            gauge("quorummq.queue.messages", DEPTH, Counts::paged, "state", "paged");
            gauge("quorummq.queue.consumers", "Consumers of a queue; waiting CMQ callers are one", Counts::consumers);
            gauge(
                    "quorummq.queue.oldest.message.age.seconds",
                    "How long the first visible message has waited",
                    all -> all.age(now) / 1000.0);
            counter("quorummq.queue.added", "Messages that came into a queue since this node leads", Counts::added);
            counter(
                    "quorummq.queue.acknowledged",
                    "Messages that consumers took out of a queue for good since this node leads",
                    Counts::acknowledged);
            counter("quorummq.queue.expired", "Messages that grew too old since this node leads", Counts::expired);
            counter(
                    "quorummq.queue.dead.lettered",
                    "Messages that a queue gave up since this node leads",
                    Counts::deadLettered);
            // the first release has two of the counters as gauges
            gauge("quorummq.queue.moved", MOVED, Counts::added, "state", "added");
            gauge("quorummq.queue.moved", MOVED, Counts::acknowledged, "state", "acknowledged");
        }

        private void gauge(String name, String about, ToDoubleFunction<Counts> figure, String... tags) {
            meters.add(Gauge.builder(name, this, one -> figure.applyAsDouble(one.counts))
                    .description(about)
                    .tag("queue", queue)
                    .tags(tags)
                    .register(registry));
        }

        private void counter(String name, String about, ToDoubleFunction<Counts> figure) {
            meters.add(FunctionCounter.builder(name, this, one -> figure.applyAsDouble(one.counts))
                    .description(about)
                    .tag("queue", queue)
                    .register(registry));
        }
    }
}
