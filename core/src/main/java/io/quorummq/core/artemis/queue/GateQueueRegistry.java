/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Indexes the {@code GateQueue} instances of one engine by queue ID. Queue IDs are never reused. */
public final class GateQueueRegistry {
    private final Map<Long, GateQueue> queues = new ConcurrentHashMap<>();

    void add(GateQueue queue) {
        queues.put(queue.getID(), queue);
        queue.rules().tenant().queues().add(queue);
    }

    void remove(GateQueue queue) {
        queues.remove(queue.getID(), queue);
        queue.rules().tenant().queues().remove(queue);
        queue.table().close();
    }

    public Optional<GateQueue> find(long id) {
        return Optional.ofNullable(queues.get(id));
    }

    public Collection<GateQueue> all() {
        return queues.values();
    }
}
