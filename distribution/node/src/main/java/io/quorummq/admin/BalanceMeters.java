/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.MessageEnd;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Publishes a shard's dropped messages and unbalanced queues. It has no names, so it covers every tenant. */
final class BalanceMeters implements PerShardMeters.Group {
    private final MeterRegistry registry;
    private final Tags labels;
    private final MultiGauge unbalanced;
    private final Map<MessageEnd, Long> dropped = new ConcurrentHashMap<>();
    private final Map<MessageEnd, Meter> counters = new EnumMap<>(MessageEnd.class);

    BalanceMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
        unbalanced = MultiGauge.builder("quorummq.unbalanced.queues")
                .description(
                        "Queues whose message balance does not add up: missing or surplus if the difference has lasted a minute, otherwise changing; a negative count is missing")
                .tags(labels)
                .register(registry);
    }

    @Override
    public void refresh(Optional<Broker> broker) {
        broker.ifPresentOrElse(this::update, this::clear);
    }

    private void update(Broker broker) {
        Stream.of(MessageEnd.values()).filter(MessageEnd::isDrop).forEach(reason -> {
            dropped.put(reason, broker.dropped(reason));
            counters.computeIfAbsent(reason, this::counter);
        });
        var imbalances = broker.imbalances();
        unbalanced.register(
                Stream.of(Imbalance.State.values())
                        .<MultiGauge.Row<?>>map(state -> MultiGauge.Row.of(
                                Tags.of("state", state.name().toLowerCase(Locale.ROOT)),
                                imbalances.stream()
                                        .filter(one -> one.state() == state)
                                        .count()))
                        .toList(),
                true);
    }

    private Meter counter(MessageEnd reason) {
        return FunctionCounter.builder(
                        "quorummq.messages.dropped",
                        dropped,
                        all -> all.getOrDefault(reason, 0L).doubleValue())
                .description(
                        "Messages that reached neither a consumer nor another queue since this node became the leader")
                .tag("reason", reason.label())
                .tag("expected", Boolean.toString(reason.isExpected()))
                .tags(labels)
                .register(registry);
    }

    private void clear() {
        counters.values().forEach(registry::remove);
        counters.clear();
        unbalanced.register(List.of(), true);
    }
}
