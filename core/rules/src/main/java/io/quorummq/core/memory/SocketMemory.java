/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Limits the bytes that wait for the sockets of many connections. Below the limit, no connection is closed, however long it
 * does not read. Above it, the stalled connections that hold the most are closed, because pausing all connections instead
 * would let a few stalled clients stop the others. No other lock is taken under this object's monitor.
 */
public final class SocketMemory {
    /** A connection counts as stalled once its socket has accepted nothing for this long. */
    public static final Duration STALL_MIN = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(SocketMemory.class);

    /** Above this multiple of the limit, waiting connections are closed although they are not yet stalled. */
    private static final int BURST_FACTOR = 4;

    private static final int ADDRESS_CHARACTERS_MAX = 300;

    private final String limitName;
    private final long bytesMax;

    /** The level to which closing lowers the total, so that the next message does not exceed the limit again. */
    private final long relievedBytes;

    /** What stalled connections may always hold together. The data of the others either drains, or becomes stalled too. */
    private final long toleratedBytes;

    private final LongSupplier nanoTicker;
    private final LogLimiter warnings;

    /** The connections whose sockets have not accepted everything, the one with the oldest progress first. */
    private final Set<Account> waiting = new LinkedHashSet<>();

    private final Set<Runnable> denied = new LinkedHashSet<>();
    private volatile long totalBytes;
    private long closures;

    /**
     * Creates an empty memory.
     *
     * @param limitName tells an operator how to raise the limit
     */
    public SocketMemory(String limitName, long bytesMax, LongSupplier nanoTicker) {
        this.limitName = limitName;
        this.bytesMax = bytesMax;
        this.relievedBytes = bytesMax - bytesMax / 4;
        this.toleratedBytes = bytesMax / 4;
        this.nanoTicker = nanoTicker;
        this.warnings = new LogLimiter(Duration.ofMinutes(1), nanoTicker);
    }

    /**
     * Returns the account of a connection. It needs no closing once its bytes have been removed.
     *
     * @param abort closes the connection and discards its data, on any thread and without blocking
     */
    public Account open(Supplier<String> clientAddress, Runnable abort) {
        return new Account(clientAddress, abort);
    }

    public long bytes() {
        return totalBytes;
    }

    /** Returns the bytes that remain below the limit, or a negative number above it. */
    public long freeBytes() {
        return bytesMax - totalBytes;
    }

    /** Returns how many connections were closed for this limit. */
    public synchronized long closures() {
        return closures;
    }

    /** Runs a task, which must not block, once there is room again. */
    public synchronized void whenAvailable(Runnable task) {
        denied.add(task);
    }

    /**
     * Closes the connections that have become stalled while the memory is full, and resumes those that wait for it. The owner
     * must call this periodically.
     */
    public void review() {
        List<Runnable> tasks = new ArrayList<>();
        synchronized (this) {
            if (totalBytes >= bytesMax || !denied.isEmpty()) {
                closeStalled(tasks);
            }
            if (totalBytes < bytesMax) {
                resumeDenied(tasks);
            }
        }
        tasks.forEach(Runnable::run);
    }

    private void closeStalled(List<Runnable> tasks) {
        var now = nanoTicker.getAsLong();
        var largestFirst = waiting.stream()
                .takeWhile(account -> now - account.progressNanos >= STALL_MIN.toNanos())
                .filter(account -> account.bytes > 0)
                .sorted(Comparator.comparingLong(account -> -account.bytes))
                .toList();
        var stalledBytes =
                largestFirst.stream().mapToLong(account -> account.bytes).sum();
        for (var account : largestFirst) {
            if (totalBytes <= relievedBytes || stalledBytes <= toleratedBytes) {
                return;
            }
            stalledBytes -= account.bytes;
            tasks.add(account.evict());
        }
    }

    /** Spares the connection that has had no time to read its new bytes, unless it exceeds the limit without them. */
    private void closeOldest(Account spared, long newBytes, List<Runnable> tasks) {
        if (totalBytes / BURST_FACTOR > bytesMax && spared.bytes - newBytes > bytesMax) {
            tasks.add(spared.evict());
        }
        while (totalBytes / BURST_FACTOR > bytesMax) {
            var oldest = waiting.stream()
                    .filter(account -> account != spared && account.bytes > 0)
                    .findFirst();
            if (oldest.isEmpty()) {
                return;
            }
            tasks.add(oldest.get().evict());
        }
    }

    private void resumeDenied(List<Runnable> tasks) {
        tasks.addAll(denied);
        denied.clear();
    }

    /** The bytes that wait for one connection. All methods may be called on any thread. */
    public final class Account {
        private final Supplier<String> clientAddress;
        private final Runnable abort;
        private long bytes;
        private long progressNanos;
        private boolean isClosed;

        private Account(Supplier<String> clientAddress, Runnable abort) {
            this.clientAddress = clientAddress;
            this.abort = abort;
        }

        /** Counts a write that the socket has not accepted, and returns the task to run when it has ended in any way. */
        public Runnable addWrite(long writeBytes) {
            startWaiting();
            add(writeBytes);
            return () -> {
                add(-writeBytes);
                synchronized (SocketMemory.this) {
                    stopWaiting();
                    if (bytes > 0) {
                        startWaiting();
                    }
                }
            };
        }

        /** Adds or removes bytes, which may close connections. */
        public void add(long change) {
            List<Runnable> tasks = new ArrayList<>();
            synchronized (SocketMemory.this) {
                if (!isClosed) {
                    bytes += change;
                    totalBytes += change;
                }
                if (change > 0 && totalBytes > bytesMax) {
                    closeStalled(tasks);
                    closeOldest(this, change, tasks);
                } else if (totalBytes <= relievedBytes && !denied.isEmpty()) {
                    resumeDenied(tasks);
                }
            }
            tasks.forEach(Runnable::run);
        }

        /** Records that the socket has not accepted everything. Further calls do nothing until {@link #stopWaiting}. */
        public void startWaiting() {
            synchronized (SocketMemory.this) {
                if (!isClosed && waiting.add(this)) {
                    progressNanos = nanoTicker.getAsLong();
                }
            }
        }

        /** Records that the socket has accepted data. */
        public void stopWaiting() {
            synchronized (SocketMemory.this) {
                waiting.remove(this);
            }
        }

        /** Returns for how long data has waited without the socket accepting any. */
        public Duration stalledFor() {
            synchronized (SocketMemory.this) {
                return Duration.ofNanos(waiting.contains(this) ? nanoTicker.getAsLong() - progressNanos : 0);
            }
        }

        /** Removes all bytes, and ignores later changes. */
        public void close() {
            synchronized (SocketMemory.this) {
                isClosed = true;
                waiting.remove(this);
                totalBytes -= bytes;
                bytes = 0;
            }
        }

        /** Counts a connection that its owner closes for unsent data, and returns the number of all such closures. */
        public long countClosure() {
            synchronized (SocketMemory.this) {
                return isClosed ? closures : ++closures;
            }
        }

        private Runnable evict() {
            var held = bytes;
            var stalled = stalledFor();
            var count = countClosure();
            close();
            return () -> {
                LOG.atLevel(warnings.allows() ? Level.WARN : Level.DEBUG)
                        .log(
                                "Closing the connection from {}: {} bytes wait for it, it has read nothing for {} ms, and"
                                        + " the unsent data of all connections has reached its limit of {} bytes ({})."
                                        + " Connections closed so far: {}",
                                LineSanitizer.of(clientAddress.get(), ADDRESS_CHARACTERS_MAX),
                                held,
                                stalled.toMillis(),
                                bytesMax,
                                limitName,
                                count);
                abort.run();
            };
        }
    }
}
