/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the results of one message trace query from the trace files, oldest first. */
public final class TraceSearch {
    /**
     * Limits the segments per query so that the response takes only a second or two, however rare the matching events
     * are.
     */
    private static final int SEGMENTS_MAX = 64;

    private static final String ID_OF_REWINDS =
            Long.toString(TracedMessage.allSince(0).id());

    private final TraceDestination destination;
    private final TraceQuery query;
    private final List<TraceEvent> found = new ArrayList<>();
    private TraceCursor next;
    private long produced;
    private long dropped;
    private int segments;

    public TraceSearch(TraceDestination destination, TraceQuery query) {
        this.destination = destination;
        this.query = query;
        this.next = query.cursor();
        this.produced = next.produced();
    }

    /** Returns the lowest segment number that the search still needs. */
    public long nextSegment() {
        return next.segment();
    }

    /** Returns the earliest event time that the search needs. */
    public long from() {
        return query.from();
    }

    /** Returns whether this page is full, so that further results are left to another query. */
    public boolean isFull() {
        return found.size() >= query.eventsMax() || segments >= SEGMENTS_MAX;
    }

    /** Searches the segment with the given number until the page is full. */
    public void read(long segment, ByteBuffer bytes) throws IOException {
        var passed = segment == next.segment() ? next.passed() : 0;
        var before = 0L;
        for (var block : TraceBlock.allOf(bytes)) {
            if (before + block.count() > passed && block.overlaps(query.from(), query.to())) {
                var seen = read(block, (int) Math.max(0, passed - before));
                if (isFull()) {
                    next = new TraceCursor(segment, before + seen, produced);
                    return;
                }
            }
            before += block.count();
        }
        segments++;
        next = new TraceCursor(segment + 1, 0, produced);
    }

    /** Searches a block and returns how many of its events have been examined. */
    private int read(TraceBlock block, int passed) throws IOException {
        dropped += passed == 0 ? block.dropped() : 0;
        var id = query.messageId();
        if (!block.mayContain(destination.name())
                || !(id.isEmpty() || block.mayContain(id) || block.mayContain(ID_OF_REWINDS))) {
            return block.count();
        }
        var events = block.events().listIterator(passed);
        while (events.hasNext() && !isFull()) {
            var event = events.next();
            if (matches(event)) {
                found.add(event);
                produced = Math.max(produced, event.message().produced());
            }
        }
        return events.nextIndex();
    }

    private boolean matches(TraceEvent event) {
        if (!event.destination().equals(destination) || event.time() < query.from() || event.time() > query.to()) {
            return false;
        }
        if (query.messageId().isEmpty()) {
            return true;
        }
        return event.stage() == TraceStage.REWOUND
                ? event.message().produced() <= produced
                : event.message().hasId(query.messageId());
    }

    /** Returns the result. To be called when the page is full or no segment is left. */
    public TracePage page() {
        return new TracePage(List.copyOf(found), dropped, isFull() ? Optional.of(next) : Optional.empty());
    }
}
