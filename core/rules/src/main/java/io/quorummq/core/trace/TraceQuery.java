/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * Selects trace events of a queue or a topic.
 *
 * @param messageId the broker's or the producer's ID of one message; empty for all messages
 * @param from the start time in milliseconds
 * @param to the end time, inclusive
 */
public record TraceQuery(String messageId, long from, long to, int eventsMax, TraceCursor cursor) {
    public TraceQuery {
        messageId = TraceEvent.truncate(messageId);
    }

    /** Returns a copy that excludes events older than the given time. */
    public TraceQuery notBefore(long oldest) {
        return new TraceQuery(messageId, Math.max(from, oldest), to, eventsMax, cursor);
    }
}
