/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * Which events of a queue or a topic are asked for.
 *
 * @param messageId either id of one message; empty for all messages
 * @param from the first time, in milliseconds
 * @param to the last time, included
 */
public record TraceQuery(String messageId, long from, long to, int eventsMax, TraceCursor cursor) {
    public TraceQuery {
        messageId = TraceEvent.bounded(messageId);
    }

    /** The same without what is older than this. */
    public TraceQuery notBefore(long oldest) {
        return new TraceQuery(messageId, Math.max(from, oldest), to, eventsMax, cursor);
    }
}
