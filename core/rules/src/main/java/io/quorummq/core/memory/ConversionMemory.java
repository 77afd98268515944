/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory that conversions and decompressions of large bodies reserve before they start. One that needs more than all of
 * it runs alone, apart from converted bodies that wait for slow clients. These may take half of it, or more as long as the
 * total stays within twice the limit.
 */
public final class ConversionMemory {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final ConversionMemory OF_THIS_PROCESS =
            new ConversionMemory(MemoryBudget.ofThisProcess().bytes(MemoryBudget.Share.CONVERSIONS));

    private final long bytesMax;
    private final Duration patience;
    private final Set<Reservation> waiting = new LinkedHashSet<>();
    private final Set<Reservation> inUse = new LinkedHashSet<>();
    private long reservedBytes;
    private long unsentBytes;
    private long computedBytes;

    public ConversionMemory(long bytesMax) {
        this(bytesMax, PATIENCE);
    }

    ConversionMemory(long bytesMax, Duration patience) {
        this.bytesMax = bytesMax;
        this.patience = patience;
    }

    /** Returns the memory that all shards share. If it were divided, adding a shard could strand a stored message. */
    public static ConversionMemory ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Requests memory without blocking. Requests are granted in order, and must be closed whether granted or not. */
    public Reservation reserve(long bytes) {
        var reservation = new Reservation(bytes);
        synchronized (this) {
            waiting.add(reservation);
        }
        grantWaiting();
        return reservation;
    }

    /**
     * Blocks until there is memory, and holds it during the work, which must not wait for other threads. The wait for deliveries is
     * limited, because they may need the calling thread. After it, their unread results are evicted.
     */
    public <T> T compute(long bytes, Supplier<T> work) {
        if (bytes == 0) {
            return work.get();
        }
        beginComputation(bytes);
        try {
            if (!awaitDeliveries()) {
                evictions().forEach(Runnable::run);
                awaitDeliveries();
            }
            return work.get();
        } finally {
            synchronized (this) {
                computedBytes -= bytes;
                free(bytes);
            }
            grantWaiting();
        }
    }

    /** Returns whether a reservation has to wait until clients have read their converted bodies. */
    public synchronized boolean isBlockedByClients() {
        return !waiting.isEmpty() && !hasRoom(waiting.iterator().next().bytes, unsentBytes);
    }

    /** Returns the number of reservations that have not been granted. */
    public synchronized int waitingCount() {
        return waiting.size();
    }

    private synchronized void beginComputation(long bytes) {
        await(() -> computedBytes == 0 || hasRoom(bytes, reservedBytes), Long.MAX_VALUE);
        computedBytes += bytes;
        reservedBytes += bytes;
    }

    private boolean awaitDeliveries() {
        return await(() -> fitsBesideComputations(0), patience.toNanos());
    }

    /** A computation that is part of this thread's conversion is included in the cost of that. */
    private boolean fitsBesideComputations(long addedBytes) {
        return computedBytes <= bytesMax / 2
                || fitsBeside(
                        computedBytes,
                        addedBytes
                                + inUse.stream()
                                        .filter(used -> !Thread.currentThread().equals(used.converter))
                                        .mapToLong(Reservation::bytes)
                                        .sum());
    }

    private boolean fitsBeside(long bytes, long deliveryBytes) {
        return deliveryBytes <= Math.max(bytesMax / 2, 2 * bytesMax - bytes);
    }

    private synchronized List<Runnable> evictions() {
        return inUse.stream()
                .filter(used -> used.isUnsent)
                .map(used -> used.eviction)
                .toList();
    }

    private synchronized boolean await(BooleanSupplier condition, long nanosMax) {
        var isInterrupted = false;
        var start = System.nanoTime();
        for (var left = nanosMax;
                left > 0 && !condition.getAsBoolean();
                left = nanosMax - (System.nanoTime() - start)) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return condition.getAsBoolean();
    }

    private boolean hasRoom(long bytes, long takenBytes) {
        var runsAlone = takenBytes == unsentBytes && fitsBeside(bytes, unsentBytes);
        return runsAlone || bytes <= bytesMax - takenBytes;
    }

    private synchronized void free(long bytes) {
        reservedBytes -= bytes;
        notifyAll();
    }

    private void grantWaiting() {
        for (var next = takeGrantable(); next != null; next = takeGrantable()) {
            next.granted.complete(null);
        }
    }

    private synchronized @Nullable Reservation takeGrantable() {
        var first = waiting.isEmpty() ? null : waiting.iterator().next();
        if (first == null || !hasRoom(first.bytes, reservedBytes)) {
            return null;
        }
        waiting.remove(first);
        reservedBytes += first.bytes;
        first.isHeld = true;
        return first;
    }

    /** Memory that is requested or held. */
    public final class Reservation implements AutoCloseable {
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        private volatile long bytes;
        private volatile boolean isHeld;
        private @Nullable Thread converter;
        private Runnable eviction = () -> {};
        private boolean isUnsent;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        public long bytes() {
            return bytes;
        }

        public boolean isHeld() {
            return isHeld;
        }

        /** Passes the action to the executor once the memory is granted. */
        public void whenGranted(Executor executor, Runnable action) {
            var _ = granted.thenRunAsync(action, executor);
        }

        /**
         * Begins the conversion, after any computation beside which it does not fit.
         *
         * @param evict makes the client give up the result, if a computation cannot wait for it any longer
         */
        public void begin(Runnable evict) {
            synchronized (ConversionMemory.this) {
                await(() -> fitsBesideComputations(bytes), Long.MAX_VALUE);
                if (isHeld) {
                    converter = Thread.currentThread();
                    eviction = evict;
                    inUse.add(this);
                }
            }
        }

        /** Ends the conversion, and keeps only the memory of its result until the client has read it. */
        public void keepUnsent(long resultBytes) {
            synchronized (ConversionMemory.this) {
                if (isHeld && !isUnsent) {
                    isUnsent = true;
                    converter = null;
                    unsentBytes += resultBytes;
                    free(bytes - resultBytes);
                    bytes = resultBytes;
                }
            }
            grantWaiting();
        }

        /** Frees the memory or withdraws the request. Further calls do nothing. */
        @Override
        public void close() {
            synchronized (ConversionMemory.this) {
                waiting.remove(this);
                inUse.remove(this);
                if (isHeld) {
                    isHeld = false;
                    unsentBytes -= isUnsent ? bytes : 0;
                    free(bytes);
                }
            }
            grantWaiting();
        }
    }
}
