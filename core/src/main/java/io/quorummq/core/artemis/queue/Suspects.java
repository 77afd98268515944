/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the message that crashes its consumers, by delivering the suspects one at a time. The oldest unacknowledged message
 * may be innocent, because a crash also loses the acknowledgements that the client has not sent yet.
 *
 * <p>A consumer that acknowledges in batches never reports a single message. It gets the next suspect once it has held the
 * previous one for twice as long as the last crash took, so a crash is then the work of its newest message.
 */
final class Suspects {
    /** Allows for a consumer that is slower than the one before it. */
    private static final Duration TRIAL_MARGIN = Duration.ofSeconds(2);

    /** After a later crash, the trials would hold up the queue for too long. */
    private static final Duration CRASH_TIME_MAX = Duration.ofSeconds(30);

    /** How long a message without a trial may hold up the next one. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final String STATE = "quorummq-suspects";

    private final Queue queue;
    private final ScheduledExecutorService timer;
    private volatile boolean hasWaiting;

    /** Spares other queues a look at the consumer. The monitor guards it. */
    private boolean hasHadLoss;

    /** What a consumer's loss says about one of several messages that it held. */
    enum Verdict {
        /** It has crashed the consumer. */
        GUILTY,
        /** The consumer has survived it. */
        INNOCENT,
        /** The oldest message takes the blame, but keeps its last attempt. */
        UNKNOWN,
        /** The oldest message takes the blame, because no trial could say more. */
        UNDECIDABLE
    }

    /** The record of a message that a lost consumer has held. A message has one holder at a time. */
    private static final class Suspicion {
        /** How long the last consumer had the message. It is null after one loss, because most have other reasons. */
        volatile @Nullable Duration crashTime;

        volatile long offeredNanos;
        volatile Verdict ifLost = Verdict.UNKNOWN;

        static @Nullable Suspicion of(MessageReference ref) {
            return ref.getProtocolData(Suspicion.class);
        }

        Duration held() {
            return Duration.ofNanos(System.nanoTime() - offeredNanos);
        }

        /** Returns how long a consumer must survive the message to prove it innocent. */
        Optional<Duration> trial() {
            return Optional.ofNullable(crashTime)
                    .filter(time -> time.compareTo(CRASH_TIME_MAX) <= 0)
                    .map(time -> time.multipliedBy(2).plus(TRIAL_MARGIN));
        }
    }

    private enum Holder {
        MAY_HOLD_SUSPECT,
        EXEMPT
    }

    /** A consumer's wait for the acknowledgement of its newest message. */
    private record Wait(long messageId, long sinceNanos, boolean holdsInnocent) {}

    Suspects(Queue queue, ScheduledExecutorService timer) {
        this.queue = queue;
        this.timer = timer;
    }

    private static boolean isSuspect(MessageReference ref) {
        var suspicion = Suspicion.of(ref);
        return suspicion != null && suspicion.crashTime != null;
    }

    /** Notes that a consumer was lost with this message and others. */
    static Verdict onConsumerLost(MessageReference ref) {
        var suspicion = Suspicion.of(ref);
        if (suspicion == null) {
            ref.setProtocolData(Suspicion.class, new Suspicion());
            return Verdict.UNKNOWN;
        }
        var held = suspicion.held();
        var trial = suspicion.trial();
        if (suspicion.ifLost == Verdict.UNKNOWN) {
            var wasTooSlow = suspicion.crashTime != null && trial.isEmpty();
            suspicion.crashTime = held;
            return wasTooSlow && suspicion.trial().isEmpty() ? Verdict.UNDECIDABLE : Verdict.UNKNOWN;
        }
        suspicion.crashTime = null; // The next crash is timed without trials.
        return trial.filter(time -> held.compareTo(time) < 0).isPresent() ? suspicion.ifLost : Verdict.INNOCENT;
    }

    static void clear(MessageReference ref) {
        if (Suspicion.of(ref) != null) {
            ref.setProtocolData(Suspicion.class, null);
        }
    }

    /** Returns false while a suspect would share the consumer with another message. The caller must hold the queue's monitor. */
    boolean admits(ServerConsumer consumer, MessageReference ref) {
        var suspicion = Suspicion.of(ref);
        if (suspicion != null) {
            hasHadLoss = true;
            suspicion.offeredNanos = System.nanoTime();
            suspicion.ifLost = Verdict.UNKNOWN;
        }
        var isSuspect = isSuspect(ref);
        var state = hasHadLoss ? consumer.getAttachment(STATE) : null;
        if ((state == null && !isSuspect) || state == Holder.EXEMPT) {
            return true;
        }
        hasWaiting = true; // Before the check, so that no acknowledgement is missed.
        var holdsInnocent = state instanceof Wait earlier && earlier.holdsInnocent();
        var newest = UnacknowledgedMessages.last(consumer)
                .filter(held -> isSuspect || isSuspect(held))
                .orElse(null);
        if (newest == null) {
            if (isSuspect) {
                // A consumer that has completed a batch would need a trial for each of the remaining suspects.
                consumer.addAttachment(STATE, holdsInnocent ? Holder.EXEMPT : Holder.MAY_HOLD_SUSPECT);
            } else {
                consumer.removeAttachment(STATE);
            }
            return true;
        }
        var tried = Suspicion.of(newest);
        var trial = tried == null ? null : tried.trial().orElse(null);
        var patience = Objects.requireNonNullElse(trial, WAIT_MAX);
        if (!(state instanceof Wait wait && wait.messageId() == newest.getMessageID())) {
            consumer.addAttachment(STATE, new Wait(newest.getMessageID(), System.nanoTime(), holdsInnocent));
            BackgroundTasks.after(timer, patience, queue::deliverAsync);
            return false;
        }
        if (System.nanoTime() - wait.sinceNanos() < patience.toNanos()) {
            return false;
        }
        if (tried == null || trial == null) {
            consumer.addAttachment(STATE, Holder.EXEMPT);
            return true;
        }
        tried.ifLost = Verdict.INNOCENT;
        if (suspicion != null && isSuspect) {
            suspicion.ifLost = Verdict.GUILTY;
        }
        consumer.addAttachment(STATE, new Wait(wait.messageId(), wait.sinceNanos(), true));
        return true;
    }

    void onSettled() {
        if (hasWaiting) {
            hasWaiting = false;
            queue.deliverAsync();
        }
    }
}
