/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.OutboxStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Publishes how many messages wait to be forwarded from one shard to others, in a cluster with several shards. */
final class OutboxMeters implements PerShardMeters.Group {
    private final MeterRegistry registry;
    private final Tags labels;
    private final List<Meter> meters = new ArrayList<>();
    private volatile List<OutboxStatus> outboxes = List.of();

    OutboxMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
    }

    @Override
    public void refresh(Optional<Broker> broker) {
        outboxes = broker.map(Broker::outboxes).orElse(List.of());
        if (broker.isEmpty() || labels.equals(Tags.empty())) {
            meters.forEach(registry::remove);
            meters.clear();
        } else if (meters.isEmpty()) {
            meters.add(Gauge.builder("quorummq.outbox.messages", this, OutboxMeters::messages)
                    .tags(labels)
                    .description("Messages that wait to be forwarded to other shards")
                    .register(registry));
            meters.add(Gauge.builder("quorummq.outbox.oldest.age.seconds", this, OutboxMeters::oldestAgeSeconds)
                    .tags(labels)
                    .description("Time for which the oldest message has waited to be forwarded; 0 if there is none")
                    .register(registry));
        }
    }

    private double messages() {
        return (double) outboxes.stream().mapToLong(OutboxStatus::messages).sum();
    }

    private double oldestAgeSeconds() {
        return outboxes.stream()
                .mapToDouble(outbox -> outbox.oldestAge().toMillis() / 1e3)
                .max()
                .orElse(0);
    }
}
