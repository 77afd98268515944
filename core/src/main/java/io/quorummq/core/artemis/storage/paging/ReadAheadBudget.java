/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how far each queue of an engine may read ahead in its pages, in addition to Artemis' limits for each address.
 *
 * <p>Two resources are shared. Waiting messages should fit into the page cache, or they would be read twice, so each queue gets an
 * equal part of it. References cost a little memory even when their message is evicted, so each queue may hold a multiple of what
 * remains free; queues without consumers use only half of that share. Every queue can always hold a few messages.
 *
 * <p>A consumer that acknowledges in batches would wait forever if its queue could not hold a whole batch. Queues whose consumers
 * have stalled are therefore given an extension in turn, which ends with their next acknowledgement.
 */
final class ReadAheadBudget {
    private static final Logger LOG = LoggerFactory.getLogger(ReadAheadBudget.class);

    /**
     * The memory for a reference to an evicted message, including its entries in the subscription and in a consumer's
     * deliveries.
     */
    private static final int REFERENCE_BYTES = 450;

    /** The number of messages that every queue may hold, which is a full CMQ receive batch. */
    private static final int GUARANTEED_MESSAGES = 16;

    /**
     * The multiple of the free references that one queue may hold. A single queue can therefore take four fifths of the
     * share.
     */
    private static final int MULTIPLE_OF_FREE = 4;

    /**
     * The number of backlogs that read ahead as soon as the engine has loaded. If there are more, each waits for a
     * consumer or for the delay below, and leaves the processors to the reconnecting clients.
     */
    private static final int BACKLOGS_READ_AT_START = 2;

    private static final Duration START_DELAY = Duration.ofSeconds(2);

    private static final int EXTENSION_MESSAGES = 1024;
    private static final long BATCH_BYTES_MAX = 256 << 10;
    private static final Duration CHECK_PERIOD = Duration.ofMillis(100);
    private static final long CHECKS_BETWEEN_WARNINGS = Duration.ofMinutes(5).dividedBy(CHECK_PERIOD);

    /** The number of references that fit in half of the share. The other half is for extensions. */
    private final long references;

    private final long cacheBytes;
    private final IntSupplier pagingQueues;
    private final Supplier<ScheduledExecutorService> timer;

    /** The windows that are charged or active. */
    private final Set<ReadAheadWindow> open = new HashSet<>();

    /** The windows with consumers that were denied a read, longest waiting first. */
    private final Set<ReadAheadWindow> blocked = new LinkedHashSet<>();

    /** The windows that do not read yet unless they have consumers. */
    private final Set<ReadAheadWindow> postponed = new HashSet<>();

    private boolean isEngineLoaded;
    private long charged;
    private int active;
    private boolean isCheckScheduled;
    private long checksUntilWarning = CHECKS_BETWEEN_WARNINGS / 10;

    ReadAheadBudget(
            MemoryBudget budget, long cacheBytes, IntSupplier pagingQueues, Supplier<ScheduledExecutorService> timer) {
        this.references = budget.count(Share.PAGE_REFERENCES, 2 * REFERENCE_BYTES);
        this.cacheBytes = cacheBytes;
        this.pagingQueues = pagingQueues;
        this.timer = timer;
    }

    /** Returns the maximum memory for the messages that are decoded in one read of a page file. */
    long batchBytes() {
        return Math.min(BATCH_BYTES_MAX, cacheBytes / 4 / Math.max(1, pagingQueues.getAsInt()));
    }

    /**
     * Returns whether the queue may read another message now. If not, and it has consumers, it is prompted when it may
     * continue.
     */
    synchronized boolean mayRead(ReadAheadWindow window) {
        if (window.isClosed) {
            return false;
        }
        account(window);
        if (hasCapacity(window)) {
            return true;
        }
        if (window.hasConsumers() && blocked.add(window)) {
            window.acknowledgedAtLastCheck = window.queue().getMessagesAcknowledged();
            scheduleCheck();
        }
        return false;
    }

    /** Called when a queue is created or loaded while its address has pages. */
    synchronized void onBacklog(ReadAheadWindow window) {
        if (!isEngineLoaded) {
            postponed.add(window);
        }
    }

    synchronized void onEngineLoaded() {
        isEngineLoaded = true;
        if (!postponed.isEmpty()) {
            try {
                BackgroundTasks.after(
                        timer.get(),
                        postponed.size() > BACKLOGS_READ_AT_START ? START_DELAY : Duration.ZERO,
                        () -> takePostponed().forEach(window -> window.queue().forceDelivery()));
            } catch (RejectedExecutionException e) {
                LOG.debug("Not reading the backlogs ahead, because the engine is stopping", e);
            }
        }
    }

    void after(Duration pause, Runnable task) {
        try {
            BackgroundTasks.after(timer.get(), pause, task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Not continuing a pull, because the engine is stopping", e);
        }
    }

    private synchronized List<ReadAheadWindow> takePostponed() {
        var taken = List.copyOf(postponed);
        postponed.clear();
        return taken;
    }

    /** Releases the window's share. Must be called when the queue is deleted. */
    synchronized void close(ReadAheadWindow window) {
        window.isClosed = true;
        blocked.remove(window);
        postponed.remove(window);
        account(window);
    }

    private boolean hasCapacity(ReadAheadWindow window) {
        var held = window.held();
        var hasConsumers = window.hasConsumers();
        if (!hasConsumers && postponed.contains(window)) {
            return false;
        }
        var free = (hasConsumers ? references : references / 2) - charged;
        if (held >= Math.max(Math.max(GUARANTEED_MESSAGES, window.extendedLimit), MULTIPLE_OF_FREE * free)) {
            return false;
        }
        var sharers = Math.max(1, hasConsumers ? active : pagingQueues.getAsInt());
        return (hasConsumers && window.isSelective) || window.waiting().getSize() <= cacheBytes / 2 / sharers;
    }

    /** Brings the totals up to date with what the queue holds now. */
    private void account(ReadAheadWindow window) {
        var wasOpen = window.charged > 0;
        var hasConsumers = window.hasConsumers();
        if (window.extendedLimit > 0
                && (!hasConsumers || window.queue().getMessagesAcknowledged() != window.acknowledgedAtLastCheck)) {
            window.extendedLimit = 0;
        }
        var held = window.isClosed ? 0 : Math.max(window.held(), window.extendedLimit);
        charged += held - window.charged;
        window.charged = held;
        var isActive = hasConsumers && held > 0;
        if (isActive != window.isActive) {
            window.isActive = isActive;
            active += isActive ? 1 : -1;
        }
        if (held > 0 && !wasOpen) {
            open.add(window);
        } else if (held <= 0 && wasOpen) {
            open.remove(window);
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            try {
                BackgroundTasks.after(timer.get(), CHECK_PERIOD, this::check);
                isCheckScheduled = true;
            } catch (RejectedExecutionException e) {
                LOG.debug("Not checking blocked queues, because the engine is stopping", e);
            }
        }
    }

    /**
     * Unblocks the queues that may read again. Queues are queried and prompted outside the lock, because they call
     * {@link #mayRead} while holding their own.
     */
    private void check() {
        var candidates = beginCheck();
        for (var window : candidates) {
            var isSelective = window.queue().getConsumers().stream().anyMatch(consumer -> consumer.getFilter() != null);
            if (unblock(window, isSelective)) {
                window.queue().forceDelivery();
            }
        }
    }

    private synchronized List<ReadAheadWindow> beginCheck() {
        isCheckScheduled = false;
        List.copyOf(open).forEach(this::account);
        blocked.removeIf(window -> !window.hasConsumers());
        if (!blocked.isEmpty()) {
            scheduleCheck();
        }
        checksUntilWarning--;
        return List.copyOf(blocked);
    }

    /** Returns whether the queue may read again. */
    private synchronized boolean unblock(ReadAheadWindow window, boolean isSelective) {
        window.isSelective = isSelective;
        account(window);
        var acknowledged = window.queue().getMessagesAcknowledged();
        var isStalled = acknowledged == window.acknowledgedAtLastCheck
                && (isSelective || window.waiting().getElements() == 0);
        window.acknowledgedAtLastCheck = acknowledged;
        if (isStalled && !hasCapacity(window)) {
            extend(window);
        }
        return hasCapacity(window) && blocked.remove(window);
    }

    /**
     * Grants a stalled queue an extension. Repeated extensions without progress come from the ordinary half, so that
     * consumers that never acknowledge cannot use up the reserved half.
     */
    private void extend(ReadAheadWindow window) {
        var limit = window.extendedLimit == 0 ? 2 * references : references;
        var extension = Math.min(EXTENSION_MESSAGES, references / 4);
        if (charged + extension <= limit) {
            window.extendedLimit = window.held() + extension;
            account(window);
        } else if (checksUntilWarning <= 0) {
            checksUntilWarning = CHECKS_BETWEEN_WARNINGS;
            LOG.warn(
                    "Queue {} waits for its consumers to acknowledge some of its {} messages in memory before it reads more"
                            + " from disk. All queues together hold {} such messages, and the memory budget allows {}."
                            + " Acknowledge in smaller batches, reduce the prefetch, or increase the heap.",
                    window.queue().getName(),
                    window.held(),
                    charged,
                    2 * references);
        }
    }
}
