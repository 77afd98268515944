/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.UnreadableKind;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages of one queue that cannot be read, so that no consumer, selector, scan or move meets them. The queue
 * offers it every message that is about to enter its list. Nothing is stored: a message stays in its journal or page, and
 * each leader decides again whether it can read it.
 */
public final class Quarantine {
    /** Further paged messages count against the queue's read-ahead, which limits their memory. */
    private static final int UNCHARGED_MAX = 10_000;

    private final Queue queue;
    private final ActiveMQServer server;
    private final EngineContext context;
    private final NavigableMap<Long, Entry> held = new TreeMap<>();
    private volatile int count;
    private volatile int unpaged;

    /** A quarantined message, and why it cannot be read. */
    public record Entry(MessageReference ref, String reason) {}

    /** The result of {@link #retry}. */
    public enum Retry {
        RELEASED,
        STILL_UNREADABLE,
        NOT_FOUND
    }

    Quarantine(Queue queue, ActiveMQServer server, EngineContext context) {
        this.queue = queue;
        this.server = server;
        this.context = context;
    }

    /** Takes the message if it cannot be read, and returns whether it did. */
    boolean holdIfUnreadable(MessageReference ref) {
        var fault = ref.isAlreadyAcked() ? Optional.<String>empty() : MessageProbe.faultOf(ref.getMessage());
        fault.ifPresent(reason -> hold(new Entry(ref, reason)));
        return fault.isPresent();
    }

    private synchronized void hold(Entry entry) {
        var id = entry.ref().getMessageID();
        // A rewind reads a paged message again.
        if (held.put(id, entry) == null) {
            count(entry, 1);
        }
        context.unreadableItems()
                .report(UnreadableKind.MESSAGE, queue.getName().toString(), Long.toString(id), entry.reason());
    }

    /** Removes a message from the quarantine, and leaves it to the caller. */
    synchronized Optional<Entry> take(long id) {
        var entry = held.remove(id);
        if (entry != null) {
            count(entry, -1);
            context.unreadableItems()
                    .clear(UnreadableKind.MESSAGE, queue.getName().toString(), Long.toString(id));
        }
        return Optional.ofNullable(entry);
    }

    private synchronized void count(Entry entry, int change) {
        count += change;
        unpaged += entry.ref().isPaged() ? 0 : change;
    }

    public int count() {
        return count;
    }

    /** Returns the number of messages that the queue's pages do not count. */
    int unpaged() {
        return unpaged;
    }

    long chargedToReadAhead() {
        return Math.max(0, count - unpaged - UNCHARGED_MAX);
    }

    /** Returns the messages with a storage id above the given one, in the order of their ids. */
    public synchronized List<Entry> list(long afterId, int messagesMax) {
        return held.tailMap(afterId, false).values().stream().limit(messagesMax).toList();
    }

    public synchronized Optional<Entry> find(long id) {
        return Optional.ofNullable(held.get(id));
    }

    /** Deletes a message in the caller's storage operation, and returns whether it was here. */
    public boolean discard(long id) throws Exception {
        return remove(id, null);
    }

    int discardAll() throws Exception {
        var discarded = 0;
        for (var entry : list(0, Integer.MAX_VALUE)) {
            discarded += discard(entry.ref().getMessageID()) ? 1 : 0;
        }
        return discarded;
    }

    /**
     * Reads a message again and, if that succeeds, appends it to the queue under a new id, in the caller's storage
     * operation. This may copy a file.
     */
    public Retry retry(long id) throws Exception {
        var entry = find(id);
        if (entry.isEmpty()) {
            return Retry.NOT_FOUND;
        }
        if (MessageRouter.of(server).wouldDrop(queue.getAddress())) {
            throw new ActiveMQAddressFullException("queue " + queue.getName() + " is full and would drop the message");
        }
        var copy = MessageRecords.decodeAgain(entry.get().ref().getMessage(), server.getStorageManager());
        var isReadable = MessageProbe.faultOf(copy).isEmpty();
        if (isReadable && remove(id, copy)) {
            return Retry.RELEASED;
        }
        if (copy instanceof LargeServerMessage large) {
            large.deleteFile();
        }
        return isReadable ? Retry.NOT_FOUND : Retry.STILL_UNREADABLE;
    }

    private boolean remove(long id, @Nullable Message replacement) throws Exception {
        var entry = take(id);
        if (entry.isEmpty()) {
            return false;
        }
        var tx = new TransactionImpl(server.getStorageManager());
        try {
            if (replacement != null) {
                append(replacement, tx);
            }
            RemovalReasons.state(entry.get().ref(), replacement == null ? MessageEnd.PURGED : MessageEnd.MOVED);
            // For a killed message, a last-value queue would read the properties.
            var isReplaced = replacement != null || queue instanceof EngineLastValueQueue;
            queue.acknowledge(tx, entry.get().ref(), isReplaced ? AckReason.REPLACED : AckReason.KILLED, null, false);
        } catch (Exception e) {
            hold(entry.get());
            tx.rollback();
            throw e;
        }
        tx.commit();
        return true;
    }

    private void append(Message copy, TransactionImpl tx) throws Exception {
        if (!copy.isDurable()) {
            DurabilityUpgrade.makeDurable(copy);
            MessageEncoding.update(copy);
        }
        copy.setAddress(queue.getAddress());
        MessageMapper.stamp(copy, context.now());
        MessageRouter.of(server).append(copy, List.of(queue), tx);
    }
}
