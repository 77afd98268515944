/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/**
 * One thing that happened to a message.
 *
 * @param time in milliseconds of the cluster's clock
 * @param subscription whose copy of a topic's message it happened to; else empty
 * @param client who did it; empty for the broker itself
 * @param detail a few words for people; may be empty
 */
public record TraceEvent(
        long time,
        Stage stage,
        Destination destination,
        String subscription,
        TracedMessage message,
        String client,
        String detail) {
    private static final int CHARACTERS_MAX = 200;

    public TraceEvent {
        subscription = bounded(subscription);
        client = bounded(client);
        detail = bounded(detail);
    }

    /** Clients choose ids and names. */
    static String bounded(String text) {
        return text.length() <= CHARACTERS_MAX ? text : text.substring(0, CHARACTERS_MAX);
    }

    /** The same, which became true only then. */
    public TraceEvent at(long later) {
        return new TraceEvent(later, stage, destination, subscription, message, client, detail);
    }
}
