/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Finds the message that crashes its consumers, by delivering the suspects one at a time. The oldest unacknowledged message
 * may be innocent, because a crash also loses the acknowledgements that the client has not sent yet.
 */
final class Suspects {
    /** How long a consumer may hold up the next message. One that acknowledges in batches would otherwise wait forever. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final String STATE = "quorummq-suspects";

    private final Queue queue;
    private final ScheduledExecutorService timer;
    private volatile boolean hasWaiting;

    /** Spares other queues a look at the consumer. The monitor guards it. */
    private boolean hasHadSuspect;

    /** One lost consumer is no reason to slow down, because most end for other reasons. */
    private enum Suspicion {
        HELD_BY_LOST_CONSUMER,
        SUSPECT
    }

    private enum Holder {
        MAY_HOLD_SUSPECT,
        EXEMPT
    }

    /** A consumer's wait for the acknowledgement of its oldest message. */
    private record Wait(long messageId, long sinceNanos) {}

    Suspects(Queue queue, ScheduledExecutorService timer) {
        this.queue = queue;
        this.timer = timer;
    }

    static boolean isSuspect(MessageReference ref) {
        return ref.getProtocolData(Suspicion.class) == Suspicion.SUSPECT;
    }

    /** Notes that a consumer was lost with this message and others. */
    static void onConsumerLost(MessageReference ref, boolean isLastAttemptNext) {
        var isRepeated = ref.getProtocolData(Suspicion.class) != null;
        ref.setProtocolData(
                Suspicion.class, isRepeated || isLastAttemptNext ? Suspicion.SUSPECT : Suspicion.HELD_BY_LOST_CONSUMER);
    }

    static void clear(MessageReference ref) {
        if (ref.getProtocolData(Suspicion.class) != null) {
            ref.setProtocolData(Suspicion.class, null);
        }
    }

    /** Returns false while a suspect would share the consumer with another message. The caller must hold the queue's monitor. */
    boolean admits(ServerConsumer consumer, MessageReference ref) {
        var isSuspect = isSuspect(ref);
        hasHadSuspect |= isSuspect;
        var state = hasHadSuspect ? consumer.getAttachment(STATE) : null;
        if ((state == null && !isSuspect) || state == Holder.EXEMPT) {
            return true;
        }
        hasWaiting = true; // Before the check, so that no acknowledgement is missed.
        var oldest = UnacknowledgedMessages.first(consumer).filter(held -> isSuspect || isSuspect(held));
        if (oldest.isEmpty()) {
            if (isSuspect) {
                consumer.addAttachment(STATE, Holder.MAY_HOLD_SUSPECT);
            } else {
                consumer.removeAttachment(STATE);
            }
            return true;
        }
        var id = oldest.get().getMessageID();
        if (!(state instanceof Wait wait && wait.messageId() == id)) {
            consumer.addAttachment(STATE, new Wait(id, System.nanoTime()));
            BackgroundTasks.after(timer, WAIT_MAX, queue::deliverAsync);
            return false;
        }
        var isOverdue = System.nanoTime() - wait.sinceNanos() >= WAIT_MAX.toNanos();
        if (isOverdue) {
            consumer.addAttachment(STATE, Holder.EXEMPT);
        }
        return isOverdue;
    }

    void onSettled() {
        if (hasWaiting) {
            hasWaiting = false;
            queue.deliverAsync();
        }
    }
}
