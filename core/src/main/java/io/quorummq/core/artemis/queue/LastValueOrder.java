/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Knows which messages of a last-value queue have been followed by a newer value. A message is known from the time at
 * which it becomes visible until it is acknowledged, so that one that returns neither replaces nor follows a newer one.
 */
final class LastValueOrder {
    private final Function<MessageReference, @Nullable Object> keyOf;
    private final Map<Object, Value> newest = new HashMap<>();
    private final IdentityHashMap<MessageReference, Value> values = new IdentityHashMap<>(1);

    /** The scheduled message that was loaded last. Artemis restores its delivery count only after it has added it. */
    private @Nullable MessageReference undecided;

    /** A message, linked to the others of its key that a restart would load. */
    private static final class Value {
        final Object key;
        final MessageReference ref;

        @Nullable
        Value older;

        @Nullable
        Value newer;

        @Nullable
        Transaction acknowledgedIn;

        Value(Object key, MessageReference ref) {
            this.key = key;
            this.ref = ref;
        }

        void unlink() {
            if (older != null) {
                older.newer = newer;
            }
            if (newer != null) {
                newer.older = older;
            }
            older = null;
            newer = null;
        }
    }

    LastValueOrder(Function<MessageReference, @Nullable Object> keyOf) {
        this.keyOf = keyOf;
    }

    synchronized Set<Object> keys() {
        return Set.copyOf(newest.keySet());
    }

    /**
     * Makes the message the newest of its key, unless it is known already.
     *
     * @return the message that it supersedes
     */
    synchronized @Nullable MessageReference add(MessageReference ref) {
        var value = register(ref);
        var previous = value == null ? null : newest.put(value.key, value);
        if (value == null || previous == null) {
            return null;
        }
        value.older = previous;
        previous.newer = value;
        return previous.ref;
    }

    /** Returns null if the message has no key or is known already. */
    private @Nullable Value register(MessageReference ref) {
        decide();
        var key = values.containsKey(ref) ? null : keyOf.apply(ref);
        if (key == null) {
            return null;
        }
        var value = new Value(key, ref);
        values.put(ref, value);
        return value;
    }

    /** Adds a loaded message if it turns out to wait for a redelivery, and not for its first delivery. */
    synchronized void addIfDelivered(MessageReference ref) {
        decide();
        undecided = ref;
    }

    private void decide() {
        var ref = undecided;
        undecided = null;
        if (ref != null && ref.getDeliveryCount() > 0) {
            add(ref);
        }
    }

    /** Adds a returning message that is not known, such as a paged one of a recovered transaction, as the oldest. */
    synchronized void addAsOldest(MessageReference ref) {
        var value = register(ref);
        if (value != null) {
            newest.putIfAbsent(value.key, value);
        }
    }

    /**
     * Returns the unacknowledged messages that this one has superseded, each only once.
     *
     * @param tx the transaction that acknowledges this message. Those that it has acknowledged before are left out.
     */
    @SuppressWarnings("ReferenceEquality")
    synchronized List<MessageReference> takeOlder(MessageReference ref, @Nullable Transaction tx) {
        decide();
        var value = values.get(ref);
        if (value == null) {
            return List.of();
        }
        value.acknowledgedIn = tx;
        var taken = new ArrayList<MessageReference>();
        for (var older = value.older;
                older != null && (tx == null || older.acknowledgedIn != tx);
                older = value.older) {
            taken.add(older.ref);
            older.unlink();
        }
        return taken;
    }

    synchronized boolean hasSuperseded() {
        return values.size() > newest.size();
    }

    synchronized boolean isSuperseded(MessageReference ref) {
        var value = values.get(ref);
        return value != null && newest.get(value.key) != value;
    }

    synchronized void remove(MessageReference ref) {
        decide();
        var value = values.remove(ref);
        if (value != null) {
            value.unlink();
            newest.remove(value.key, value);
        }
    }
}
