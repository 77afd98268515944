/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import org.jspecify.annotations.Nullable;

/**
 * The progress of an operation that moves messages out of a queue.
 *
 * @param skipped how many messages were selected but remain in the queue
 * @param problem why the move failed or why the last message was skipped; otherwise empty
 */
public record MessageMove(
        String id, Request request, String user, long started, State state, long moved, long skipped, String problem) {
    /**
     * The parameters of a move.
     *
     * @param target empty except for {@link Kind#MOVE}
     * @param change null if the messages stay as they are
     */
    public record Request(
            Kind kind,
            String queue,
            MessageSelection selection,
            String target,
            long messagesMax,
            int perSecond,
            @Nullable MessageChange change) {
        public Request(
                Kind kind, String queue, MessageSelection selection, String target, long messagesMax, int perSecond) {
            this(kind, queue, selection, target, messagesMax, perSecond, null);
        }
    }

    /**
     * The kind of move: to one target queue, back to each dead letter's source queue (redrive), or discarding the
     * messages.
     */
    public enum Kind {
        MOVE,
        REDRIVE,
        DISCARD,
        /** Replaces a delayed message with one that has the same ID and another due time. */
        RESCHEDULE
    }

    /** The state of a move. All states except the first are final. */
    public enum State {
        RUNNING,
        DONE,
        CANCELLED,
        FAILED
    }
}
