/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.gate;

import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.delay.DelayEngine.DelayedMessageFilter;
import io.quorummq.core.artemis.queue.delay.DistantDelays;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * The messages of one queue that are not in any of its lists, because they are hidden by its gate (which holds back
 * leased and delayed messages) or wait in a delay bucket (an internal queue on disk).
 */
public final class HiddenMessages implements DistantDelays {
    /** The maximum number of delayed messages listed for an administrator. */
    private static final int LISTED_MAX = 1000;

    private final Queue queue;
    private final VisibilityTable<MessageReference> table;
    private final DelayEngine delays;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    public HiddenMessages(Queue queue, VisibilityTable<MessageReference> table, DelayEngine delays) {
        this.queue = queue;
        this.table = table;
        this.delays = delays;
    }

    /** Returns the number of hidden messages, excluding those that are already counted on the queue's pages. */
    public long count() {
        return table.unpaged() + delays.count(queue.getID());
    }

    /** Returns the number of delayed messages, which excludes leased ones. */
    public long delayed() {
        return table.delayed() + delays.count(queue.getID());
    }

    /** Returns approximately when the next delayed message becomes visible. */
    public OptionalLong nextDelayed() {
        return LongStream.concat(table.nextDelayed().stream(), delays.firstDue(queue.getID()).stream())
                .min();
    }

    /** Returns the first delayed messages. This reads buckets. */
    public List<MessageReference> firstDelayed() {
        var messages = new ArrayList<>(table.firstDelayed(LISTED_MAX));
        if (messages.size() < LISTED_MAX) {
            messages.addAll(delays.list(queue, (message, firstId) -> true, LISTED_MAX - messages.size())
                    .join());
        }
        return messages;
    }

    /** Returns whether any delayed message is selected. This reads buckets. */
    public boolean hasDelayed(DelayedMessageFilter wanted) {
        return table.firstDelayed(Integer.MAX_VALUE).stream()
                        .anyMatch(ref -> wanted.test(ref.getMessage(), ref.getMessageID()))
                || (delays.count(queue.getID()) > 0
                        && !delays.list(queue, wanted, 1).join().isEmpty());
    }

    /** Returns whether the queue may have messages in buckets or on pages that have not been counted since the start. */
    public boolean mayBeUncounted() {
        var pages = queue.getPagingStore();
        return delays.hasUncountedBuckets()
                || (pages != null
                        && pages.isStorePaging()
                        && !pages.getCursorProvider().isRebuildDone());
    }

    /** Returns the approximate stored size of the messages that {@link #count} includes. */
    public long bytes() {
        return count() == 0 ? 0 : bytesWithBuckets(table.messages().stream().filter(ref -> !ref.isPaged()));
    }

    /** Returns the approximate stored size of the delayed messages. */
    public long delayedBytes() {
        return bytesWithBuckets(table.firstDelayed(Integer.MAX_VALUE).stream());
    }

    private long bytesWithBuckets(Stream<MessageReference> inMemory) {
        return inMemory.mapToLong(HiddenMessages::storedBytes).sum() + delays.estimateBytes(queue.getID());
    }

    private static long storedBytes(MessageReference ref) {
        try {
            return ref.getPersistentSize();
        } catch (ActiveMQException deletedMeanwhile) {
            return 0;
        }
    }

    /**
     * Schedules a move to buckets if a message loaded from the journal or a page is due much later. Such messages were
     * stored by a version without buckets.
     */
    public void loaded(MessageReference ref) {
        if (ref.getScheduledDeliveryTime() > delays.nearUntil()
                && ref.isDurable()
                && isScheduled.compareAndSet(false, true)) {
            delays.moveToBuckets(queue, this);
        }
    }

    @Override
    public List<MessageReference> take(int most) {
        // Reset the flag before taking messages, so that any message added later triggers another move.
        isScheduled.set(false);
        return table.takeLater(delays.nearUntil(), MessageReference::isDurable, most);
    }

    @Override
    public void keep(MessageReference ref) {
        var due = ref.getScheduledDeliveryTime();
        table.hide(ref, ref.getMessageID(), ref.isPaged(), VisibilityGate.bytes(ref), due, 0);
    }

    /** Applies an acknowledgement from a mirror's source to the delayed messages, unless it has found its message. */
    public void acknowledgedAtSource(String brokerId, long messageId, boolean wasFound) {
        if (wasFound) {
            delays.mirroredAcks().remove(queue.getID(), brokerId, messageId);
        } else if (!delays.hasCounted() || delayed() > 0) {
            delays.mirroredAcks().add(queue.getID(), brokerId, messageId);
        }
    }

    /** Deletes the message with the given current or original id if it is in a bucket. */
    public boolean deleteInBucket(long id) throws Exception {
        return delays.delete(queue, DelayedMessageFilter.ofId(id), 1).get() > 0;
    }
}
