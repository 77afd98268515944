/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.group.GroupSchedule;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.collections.LinkedListImpl;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.apache.activemq.artemis.utils.collections.NodeStore;
import org.apache.activemq.artemis.utils.collections.PriorityLinkedList;
import org.jspecify.annotations.Nullable;

/**
 * The list of a queue's waiting messages. It keeps them in Artemis' own list or, while groups are ordered, in a
 * {@link GroupSchedule}. The delivery loop then sees only the ready messages, and all other code sees every message.
 * Guarded by the queue's monitor, except for the methods that Artemis calls without it.
 */
final class SwitchableMessageList implements PriorityLinkedList<MessageReference> {
    private static final int DEFAULT_PRIORITY = 4;

    private final PriorityLinkedList<MessageReference> plain;
    private final Object monitor;
    private final BooleanSupplier isDeliveryLoop;
    private volatile @Nullable GroupSchedule<MessageReference> schedule;
    private @Nullable Supplier<NodeStore<MessageReference>> nodeStores;

    /**
     * Wraps Artemis' list.
     *
     * @param isDeliveryLoop whether the caller is the queue's delivery loop
     */
    SwitchableMessageList(PriorityLinkedList<MessageReference> plain, Object monitor, BooleanSupplier isDeliveryLoop) {
        this.plain = plain;
        this.monitor = monitor;
        this.isDeliveryLoop = isDeliveryLoop;
    }

    /** Returns the schedule, or null if groups are not ordered. */
    @Nullable
    GroupSchedule<MessageReference> schedule() {
        return schedule;
    }

    /** Moves the waiting messages into a schedule. Iterators that are open return no further messages. */
    void switchOn() {
        var ordered = new GroupSchedule<MessageReference>();
        for (var ref = plain.poll(); ref != null; ref = plain.poll()) {
            add(ordered, ref, priorityOf(ref));
        }
        schedule = ordered;
    }

    /** Moves the waiting messages back to Artemis' list. Iterators that are open return no further messages. */
    void switchOff() {
        for (var ref = poll(); ref != null; ref = poll()) {
            plain.addTail(ref, priorityOf(ref));
        }
        schedule = null;
    }

    private static int priorityOf(MessageReference ref) {
        try {
            return ref.getMessage().getPriority();
        } catch (RuntimeException undecodable) {
            return DEFAULT_PRIORITY; // Artemis has reported the failure and used the same value.
        }
    }

    private static void add(GroupSchedule<MessageReference> ordered, MessageReference ref, int priority) {
        ordered.add(ref, ref.getMessageID(), ref.getSequence(), priority, GroupKey.of(ref));
    }

    @Override
    public void addHead(MessageReference ref, int priority) {
        var ordered = schedule;
        if (ordered == null) {
            plain.addHead(ref, priority);
        } else {
            add(ordered, ref, priority);
        }
    }

    @Override
    public void addTail(MessageReference ref, int priority) {
        var ordered = schedule;
        if (ordered == null) {
            plain.addTail(ref, priority);
        } else {
            add(ordered, ref, priority);
        }
    }

    @Override
    public void addSorted(MessageReference ref, int priority) {
        var ordered = schedule;
        if (ordered == null) {
            plain.addSorted(ref, priority);
        } else {
            add(ordered, ref, priority);
        }
    }

    @Override
    public @Nullable MessageReference poll() {
        var ordered = schedule;
        if (ordered == null) {
            return plain.poll();
        }
        try (var cursor = ordered.waitingMessages()) {
            cursor.next();
            return cursor.take();
        }
    }

    @Override
    public @Nullable MessageReference peek() {
        var ordered = schedule;
        if (ordered == null) {
            return plain.peek();
        }
        try (var cursor = ordered.waitingMessages()) {
            return cursor.next();
        }
    }

    @Override
    public void clear() {
        while (!isEmpty()) {
            poll();
        }
    }

    @Override
    public void setNodeStore(Supplier<NodeStore<MessageReference>> supplier) {
        nodeStores = supplier;
        plain.setNodeStore(supplier);
    }

    /**
     * Removes a message that was consumed on a broker that mirrors to this one. Only a node store can tell a message's
     * ID on that broker. A schedule has no such index, but the message is usually one of the first.
     */
    @Override
    @SuppressWarnings("unchecked") // Every reference in a queue is its own list node.
    public @Nullable MessageReference removeWithID(String brokerId, long id) {
        var ordered = schedule;
        if (ordered == null || nodeStores == null) {
            return plain.removeWithID(brokerId, id);
        }
        var visited = nodeStores.get();
        try (var cursor = ordered.waitingMessages()) {
            for (var ref = cursor.next(); ref != null; ref = cursor.next()) {
                visited.storeNode(ref, (LinkedListImpl.Node<MessageReference>) ref);
                if (visited.getNode(brokerId, id) != null) {
                    return cursor.take();
                }
            }
            return null;
        } finally {
            visited.clear();
        }
    }

    @Override
    public int size() {
        if (schedule == null) {
            return plain.size();
        }
        synchronized (monitor) {
            var ordered = schedule;
            return ordered == null ? plain.size() : ordered.waitingCount();
        }
    }

    @Override
    public boolean isEmpty() {
        return size() == 0;
    }

    @Override
    public LinkedListIterator<MessageReference> iterator() {
        var ordered = schedule;
        if (ordered == null) {
            return plain.iterator();
        }
        return new ScheduleIterator(
                isDeliveryLoop.getAsBoolean() ? ordered.readyMessages() : ordered.waitingMessages());
    }
}
