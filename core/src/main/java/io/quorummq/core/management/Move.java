/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

/**
 * How far the moving of messages out of a queue has come.
 *
 * @param skipped how many were selected, and stay
 * @param problem why it failed, or why the last message was skipped; else empty
 */
public record Move(
        String id, Request request, String user, long started, State state, long moved, long skipped, String problem) {
    /** What is asked for; {@code target} is empty but for {@link Kind#MOVE}. */
    public record Request(
            Kind kind, String queue, Selection selection, String target, long messagesMax, int perSecond) {}

    /** Where messages go: to one queue, each back to the one whose dead letter it is, or nowhere. */
    public enum Kind {
        MOVE,
        REDRIVE,
        DISCARD
    }

    /** Only the first is followed by another. */
    public enum State {
        RUNNING,
        DONE,
        CANCELLED,
        FAILED
    }
}
