/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.trace.TraceBlock;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceSearch;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts message trace events without blocking, writes them to disk in blocks and searches them. Events that cannot be
 * written fast enough are dropped and counted.
 */
final class TraceLog {
    static final int WAITING_MAX = 16 * TraceBlock.EVENTS_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(TraceLog.class);

    private final BlockingQueue<TraceEvent> waiting = new LinkedBlockingQueue<>(WAITING_MAX);
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean isWriteAsked = new AtomicBoolean();
    private final TraceSegments segments;
    private final Consumer<TraceEvent> export;
    private final BooleanSupplier isDiskFull;
    private final Executor executor;
    private final InstantSource clock;
    private volatile long droppedSince;
    private boolean isFailing;
    private boolean isClosed;

    /**
     * Creates the log.
     *
     * @param export receives each event, on one thread at a time
     */
    TraceLog(
            TraceSegments segments,
            Consumer<TraceEvent> export,
            BooleanSupplier isDiskFull,
            Executor executor,
            InstantSource clock) {
        this.segments = segments;
        this.export = export;
        this.isDiskFull = isDiskFull;
        this.executor = executor;
        this.clock = clock;
    }

    void add(TraceEvent event) {
        if (!waiting.offer(event)) {
            drop(List.of(event));
        } else if (waiting.size() >= TraceBlock.EVENTS_MAX) {
            writeSoon();
        }
    }

    /** Counts the events as dropped and returns the previous count. */
    long drop(List<TraceEvent> events) {
        var before = dropped.getAndAdd(events.size());
        if (before == 0) {
            droppedSince = events.get(0).time();
        }
        return before;
    }

    /** Schedules a task that writes the pending events and deletes expired segments. */
    void writeSoon() {
        if (isWriteAsked.compareAndSet(false, true)) {
            try {
                executor.execute(this::write);
            } catch (RejectedExecutionException stopping) {
                LOG.debug("The last trace events are not written because the broker is stopping", stopping);
            }
        }
    }

    private synchronized void write() {
        isWriteAsked.set(false);
        if (isClosed) {
            return;
        }
        try {
            if (isDiskFull.getAsBoolean()) {
                segments.deleteOldest();
            }
            for (var left = waiting.size(); left > 0; left -= TraceBlock.EVENTS_MAX) {
                writeBlock();
            }
            segments.trim(clock.millis());
        } catch (Exception e) {
            if (!isFailing) {
                LOG.warn(
                        "Failed to write trace events. They are dropped until writing succeeds again: {}",
                        e.toString());
            }
            isFailing = true;
        }
    }

    private void writeBlock() throws Exception {
        var events = new ArrayList<TraceEvent>();
        waiting.drainTo(events, TraceBlock.EVENTS_MAX);
        var before = drop(events); // The events count as dropped until they are written.
        events.forEach(export);
        if (isDiskFull.getAsBoolean()) {
            throw new IOException("cannot write message trace events because the disk is full");
        }
        segments.append(TraceBlock.encode(events, before, droppedSince), clock.millis());
        dropped.addAndGet(-before - events.size());
        isFailing = false;
    }

    /** Searches the trace, including all events that were added before this call. */
    CompletionStage<TracePage> find(TraceDestination destination, TraceQuery query) {
        writeSoon();
        return continueSearch(new TraceSearch(destination, query));
    }

    /** Continues a search one segment at a time, so that events can be written in between. */
    private CompletionStage<TracePage> continueSearch(TraceSearch search) {
        return new FutureExecutor(executor)
                .call(() -> searchNextSegment(search))
                .thenCompose(wasShown -> wasShown && !search.isFull()
                        ? continueSearch(search)
                        : CompletableFuture.completedStage(search.page()));
    }

    private synchronized boolean searchNextSegment(TraceSearch search) throws Exception {
        return segments.searchNextSegment(search);
    }

    /** Writes the pending events and stops all further writing. */
    synchronized void close() {
        write();
        isClosed = true;
    }
}
