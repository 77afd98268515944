/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * The information about a message that a trace records, which never includes the body.
 *
 * @param id the ID by which CMQ callers know the message in its queue
 * @param sentId the ID by which its producer knows it, such as the JMSMessageID, which copies and dead letters
 *     share; may be empty
 * @param produced when it arrived in its queue or became due there, in milliseconds
 * @param traceParent the W3C trace context that its producer set; may be empty, and is not stored
 * @param traceState the vendor-specific part of that context; may be empty, and is not stored
 */
public record TracedMessage(long id, String sentId, long produced, String traceParent, String traceState) {
    /** The length up to which W3C Trace Context asks for a {@code tracestate} to be propagated. */
    private static final int TRACE_STATE_LENGTH_MAX = 512;

    public TracedMessage {
        sentId = TraceEvent.truncate(sentId);
        traceParent = TraceEvent.truncate(traceParent);
        if (traceState.length() > TRACE_STATE_LENGTH_MAX) { // Only whole entries may be removed.
            traceState = traceState.substring(0, Math.max(0, traceState.lastIndexOf(',', TRACE_STATE_LENGTH_MAX)));
        }
    }

    /** Describes a message without a trace context. */
    public TracedMessage(long id, String sentId, long produced) {
        this(id, sentId, produced, "", "");
    }

    /** Returns a placeholder for all messages produced since the given time. */
    public static TracedMessage allSince(long produced) {
        return new TracedMessage(0, "", produced);
    }

    /** Returns whether either of the message's IDs equals the given one. */
    boolean hasId(String name) {
        return name.equals(sentId) || name.equals(Long.toString(id));
    }
}
