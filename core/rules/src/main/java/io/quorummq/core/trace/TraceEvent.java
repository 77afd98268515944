/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * One event in the trace of a message.
 *
 * @param time the time in milliseconds on the cluster clock
 * @param subscription the subscription whose copy of a topic's message was affected; otherwise empty
 * @param client the client that caused the event; empty for the broker itself
 * @param detail a short human-readable description; may be empty
 */
public record TraceEvent(
        long time,
        TraceStage stage,
        TraceDestination destination,
        String subscription,
        TracedMessage message,
        String client,
        String detail) {
    private static final int CHARACTERS_MAX = 200;

    public TraceEvent {
        subscription = truncate(subscription);
        client = truncate(client);
        detail = truncate(detail);
    }

    /** Truncates a text, because clients can choose IDs and names of any length. */
    static String truncate(String text) {
        return text.length() <= CHARACTERS_MAX ? text : text.substring(0, CHARACTERS_MAX);
    }

    /** Returns a copy of this event with the later time at which it took effect. */
    public TraceEvent withTime(long later) {
        return new TraceEvent(later, stage, destination, subscription, message, client, detail);
    }
}
