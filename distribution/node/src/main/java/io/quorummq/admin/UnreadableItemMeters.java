/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.queue.UnreadableStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Publishes the number of stored items that a shard cannot read. It has no names, so it covers every tenant. */
final class UnreadableItemMeters implements PerShardMeters.Group {
    private final MultiGauge items;

    UnreadableItemMeters(MeterRegistry registry, Tags labels) {
        items = MultiGauge.builder("quorummq.unreadable.items")
                .description("Stored items of all tenants that cannot be read")
                .tags(labels)
                .register(registry);
    }

    @Override
    public void refresh(Optional<Broker> broker) {
        items.register(
                broker.map(Broker::unreadableItems)
                        .map(UnreadableItemMeters::rows)
                        .orElse(List.of()),
                true);
    }

    private static List<MultiGauge.Row<?>> rows(List<UnreadableStatus> all) {
        return Stream.of(UnreadableKind.values())
                .<MultiGauge.Row<?>>map(kind -> MultiGauge.Row.of(
                        Tags.of("kind", kind.label()),
                        all.stream()
                                .filter(one -> one.kind() == kind)
                                .mapToLong(UnreadableStatus::count)
                                .sum()))
                .toList();
    }
}
