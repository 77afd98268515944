/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * A set of connections that is limited in size and age. When it is full, the oldest is dropped instead of the newest,
 * so that idle sockets cannot lock out other clients.
 */
final class WaitingConnections<T> {
    private final int sizeMax;
    private final Duration ageMax;
    private final LongSupplier nanoTicker;
    private final Consumer<T> onOverflow;
    private final Consumer<T> onExpiry;
    private final AtomicLong dropped = new AtomicLong();

    /** The time at which each connection was added, oldest first. */
    private final Map<T, Long> addedNanos = new LinkedHashMap<>();

    /** Creates an empty set. The two callbacks must close or pass on the connection, which has already been removed. */
    WaitingConnections(
            int sizeMax, Duration ageMax, LongSupplier nanoTicker, Consumer<T> onOverflow, Consumer<T> onExpiry) {
        this.sizeMax = sizeMax;
        this.ageMax = ageMax;
        this.nanoTicker = nanoTicker;
        this.onOverflow = onOverflow;
        this.onExpiry = onExpiry;
    }

    void add(T connection) {
        List<T> removed;
        synchronized (this) {
            addedNanos.putIfAbsent(connection, nanoTicker.getAsLong());
            removed = removeOldestWhile(added -> addedNanos.size() > sizeMax, Integer.MAX_VALUE);
        }
        removed.forEach(onOverflow);
    }

    /** Makes a connection the newest, if it is in the set. */
    synchronized void renew(T connection) {
        if (addedNanos.remove(connection) != null) {
            addedNanos.put(connection, nanoTicker.getAsLong());
        }
    }

    void closeExpired() {
        closeExpired(Integer.MAX_VALUE);
    }

    /** Expires at most the given number of connections, oldest first. */
    void closeExpired(int countMax) {
        var now = nanoTicker.getAsLong();
        removeOldestWhile(added -> now - added >= ageMax.toNanos(), countMax).forEach(onExpiry);
    }

    private synchronized List<T> removeOldestWhile(LongPredicate condition, int countMax) {
        var removed = new ArrayList<T>();
        for (var oldestFirst = addedNanos.entrySet().iterator(); oldestFirst.hasNext(); ) {
            var oldest = oldestFirst.next();
            if (removed.size() == countMax || !condition.test(oldest.getValue())) {
                break;
            }
            removed.add(oldest.getKey());
            oldestFirst.remove();
        }
        dropped.addAndGet(removed.size());
        return removed;
    }

    synchronized void remove(T connection) {
        addedNanos.remove(connection);
    }

    synchronized List<T> all() {
        return List.copyOf(addedNanos.keySet());
    }

    synchronized int size() {
        return addedNanos.size();
    }

    long dropped() {
        return dropped.get();
    }
}
