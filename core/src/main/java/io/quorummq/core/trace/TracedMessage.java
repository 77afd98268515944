/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * What a trace knows of a message; never its body.
 *
 * @param id what CMQ callers know it by in its queue
 * @param sentId what its sender knows it by, such as the JMSMessageID: copies and dead letters have the same; may be empty
 * @param produced when it came to its queue, or was due there, in milliseconds
 * @param traceParent the W3C trace context that its sender gave it; may be empty, and is not stored
 */
public record TracedMessage(long id, String sentId, long produced, String traceParent) {
    public TracedMessage {
        sentId = TraceEvent.bounded(sentId);
        traceParent = TraceEvent.bounded(traceParent);
    }

    /** Stands for all that were produced from then on. */
    public static TracedMessage allSince(long produced) {
        return new TracedMessage(0, "", produced, "");
    }

    /** Whether one of its ids is this. */
    boolean isCalled(String name) {
        return name.equals(sentId) || name.equals(Long.toString(id));
    }
}
