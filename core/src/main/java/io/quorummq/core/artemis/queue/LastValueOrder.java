/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * Knows which messages of a last-value queue have been followed by a newer value. A message is known from the time at
 * which it becomes visible until it is acknowledged, so that one that returns neither replaces nor follows a newer one.
 */
final class LastValueOrder {
    private final Function<MessageReference, @Nullable Object> keyOf;
    private final Map<Object, MessageReference> newest = new HashMap<>();
    private final IdentityHashMap<MessageReference, Object> keys = new IdentityHashMap<>(1);

    /** The scheduled message that was loaded last. Artemis restores its delivery count only after it has added it. */
    private @Nullable MessageReference undecided;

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
        decide();
        var key = keyOf.apply(ref);
        return key == null || keys.putIfAbsent(ref, key) != null ? null : newest.put(key, ref);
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
        decide();
        var key = keyOf.apply(ref);
        if (key != null && keys.putIfAbsent(ref, key) == null) {
            newest.putIfAbsent(key, ref);
        }
    }

    synchronized boolean isSuperseded(MessageReference ref) {
        var key = keys.get(ref);
        return key != null && newest.get(key) != ref;
    }

    synchronized void remove(MessageReference ref) {
        decide();
        var key = keys.remove(ref);
        if (key != null && newest.get(key) == ref) {
            newest.remove(key);
        }
    }
}
