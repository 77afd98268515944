/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.management.Counts;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.ConnectionFigures;
import io.quorummq.core.management.Inventory.ConsumerFigures;
import io.quorummq.core.management.Inventory.QueueFigures;
import io.quorummq.core.management.Inventory.TopicFigures;
import io.quorummq.core.management.QueueDefinition;
import java.util.List;

/** An inventory that contains only the given queues, with its clock fixed at one minute after the epoch. */
record FixedInventory(List<QueueFigures> queues) implements Inventory {
    /** Returns a queue that is not a CMQ queue and whose oldest message is thirty seconds old. */
    static QueueFigures queue(String name, long visible) {
        return new QueueFigures(
                new QueueDefinition(name, name, QueueDefinition.Kind.QUEUE, "", "", false, false, -1),
                "",
                false,
                true,
                new Counts(visible, 0, 0, 0, 2, 30_000, 7, 4, 0, 3));
    }

    @Override
    public long now() {
        return 60_000;
    }

    @Override
    public List<TopicFigures> topics() {
        return List.of();
    }

    @Override
    public List<ConnectionFigures> connections() {
        return List.of();
    }

    @Override
    public List<ConsumerFigures> consumers(String queue) {
        return List.of();
    }
}
