/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.impl.BucketMessageGroups;
import org.apache.activemq.artemis.core.server.impl.MessageGroups;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the message groups of one queue to consumers. Groups are tracked individually while memory is available, and
 * further groups are assigned by a hash of their ID. In both cases, a group stays with its consumer. Guarded by the
 * queue's monitor.
 *
 * @param <C> the consumer type
 */
final class LimitedMessageGroups<C> implements MessageGroups<C> {
    private static final int BUCKETS = 256;
    /** The estimated size of a map entry, its table slot and the group ID without its characters. */
    private static final int GROUP_BYTES = 96;

    private final AtomicLong freeBytes;
    private final MessageGroups<C> hashed = new BucketMessageGroups<>(BUCKETS);
    private Map<SimpleString, C> individual = new HashMap<>();

    /**
     * Creates an empty assignment.
     *
     * @param freeBytes the remaining memory allowance, which all queues share
     */
    LimitedMessageGroups(AtomicLong freeBytes) {
        this.freeBytes = freeBytes;
    }

    @Override
    public void put(SimpleString group, C consumer) {
        if (individual.containsKey(group) || reserve(group)) {
            individual.put(group, consumer);
        } else {
            hashed.put(group, consumer);
        }
    }

    private boolean reserve(SimpleString group) {
        if (freeBytes.addAndGet(-bytes(group)) >= 0) {
            return true;
        }
        freeBytes.addAndGet(bytes(group));
        return false;
    }

    private static long bytes(SimpleString group) {
        return GROUP_BYTES + (long) group.getData().length;
    }

    @Override
    public @Nullable C get(SimpleString group) {
        var consumer = individual.get(group);
        return consumer != null || hashed.size() == 0 ? consumer : hashed.get(group);
    }

    /**
     * Removes an individually tracked group. A hashed group stays assigned, because other groups may share its bucket.
     */
    @Override
    public @Nullable C remove(SimpleString group) {
        var consumer = individual.remove(group);
        if (consumer != null) {
            freeBytes.addAndGet(bytes(group));
        }
        return consumer;
    }

    @Override
    public boolean removeIf(Predicate<? super C> isRemoved) {
        var before = size();
        individual.entrySet().removeIf(entry -> {
            var removed = isRemoved.test(entry.getValue());
            if (removed) {
                freeBytes.addAndGet(bytes(entry.getKey()));
            }
            return removed;
        });
        if (hashed.size() > 0) {
            hashed.removeIf(isRemoved);
        }
        if (size() == before) {
            return false;
        }
        individual = new HashMap<>(individual); // Copies the map because a hash table never shrinks.
        return true;
    }

    @Override
    public void removeAll() {
        removeIf(consumer -> true);
    }

    @Override
    public int size() {
        return individual.size() + hashed.size();
    }

    @Override
    public Map<SimpleString, C> toMap() {
        var all = new HashMap<>(individual);
        all.putAll(hashed.toMap());
        return all;
    }
}
