/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.artemis.extension.RoutedCopy;
import io.quorummq.core.queue.MessageEnd;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Determines why a message leaves its queue. Artemis treats every removal as an acknowledgement, so code that removes a
 * message states its reason here first. Only a consumer's acknowledgement, an expiry, a replacement and a move that has
 * routed its copy need no statement. Any other removal is {@link MessageEnd#UNEXPLAINED}.
 */
public final class RemovalReasons {
    private static final ThreadLocal<@Nullable Statement> NEXT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable MessageEnd> ALL = new ThreadLocal<>();

    private record Statement(
            long queueId, long messageId, @Nullable MessageEnd end) {
        Statement(MessageReference ref, @Nullable MessageEnd end) {
            this(ref.getQueue().getID(), ref.getMessageID(), end);
        }
    }

    private RemovalReasons() {}

    /** States the reason for this thread's next acknowledgement, if that is for the given message. */
    public static void state(MessageReference ref, MessageEnd end) {
        NEXT.set(new Statement(ref, end));
    }

    /** States that the next acknowledgement moves the message to a delay bucket, where its queue still holds it. */
    public static void statePostponed(MessageReference ref) {
        NEXT.set(new Statement(ref, null));
    }

    /** States the reason for a message that Artemis has taken on behalf of a mirror, if any, and returns the message. */
    public static @Nullable MessageReference stateRemovedAtSource(@Nullable MessageReference ref) {
        if (ref != null) {
            state(ref, MessageEnd.REMOVED_AT_SOURCE);
        }
        return ref;
    }

    /** States the reason for all messages that an operation deletes on this thread. The outermost reason applies. */
    public static <T> T during(MessageEnd end, Callable<T> deletion) throws Exception {
        var outer = ALL.get();
        ALL.set(outer == null ? end : outer);
        try {
            return deletion.call();
        } finally {
            ALL.set(outer);
        }
    }

    /**
     * Returns the end of a message that is about to be acknowledged, or null if it is only postponed.
     *
     * @param isByConsumer whether a consumer holds the message
     */
    static @Nullable MessageEnd take(
            @Nullable Transaction tx, MessageReference ref, AckReason reason, boolean isByConsumer) {
        var stated = NEXT.get();
        if (stated != null) {
            NEXT.set(null);
            if (stated.messageId() == ref.getMessageID()
                    && stated.queueId() == ref.getQueue().getID()) {
                return stated.end();
            }
        }
        return switch (reason) {
            case NORMAL -> isByConsumer ? MessageEnd.ACKNOWLEDGED : ifCopied(tx, MessageEnd.MOVED);
            case KILLED -> ifCopied(tx, MessageEnd.DEAD_LETTERED);
            case EXPIRED -> RoutedCopy.take(tx) ? MessageEnd.MOVED_ON_EXPIRY : MessageEnd.EXPIRED;
            case REPLACED -> MessageEnd.REPLACED;
        };
    }

    private static MessageEnd ifCopied(@Nullable Transaction tx, MessageEnd end) {
        return RoutedCopy.take(tx) ? end : Objects.requireNonNullElse(ALL.get(), MessageEnd.UNEXPLAINED);
    }
}
