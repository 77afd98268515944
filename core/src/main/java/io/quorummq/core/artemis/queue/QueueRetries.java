/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.BackOff;
import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.message.convert.FailureReport.Blame;
import io.quorummq.core.artemis.queue.trace.TraceClientContext;
import io.quorummq.core.message.DeliveryFailure;
import io.quorummq.core.message.DeliveryFailure.Kind;
import io.quorummq.core.queue.RetryAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.jspecify.annotations.Nullable;

/** Knows the retry policy of one queue, and tells a failed delivery from a message that was merely returned. */
public final class QueueRetries {
    /** The attachment with the name of a consumer. */
    private static final String NAME = "quorummq-name";

    private final EngineQueue queue;
    private final RandomGenerator random;
    private final Suspects suspects;
    private final AtomicLong count = new AtomicLong();

    /** Whether the address settings allowed only one attempt when the latest consumer arrived. */
    private volatile boolean isSetToOneAttempt;

    /** A delivery, which is noted only if it is a retry or the last attempt, so that other messages pay nothing. */
    private record Attempt(int earlierFailures, String consumer) {
        static Attempt of(MessageReference ref) {
            return Objects.requireNonNullElse(ref.getProtocolData(Attempt.class), new Attempt(0, ""));
        }
    }

    QueueRetries(EngineQueue queue, RandomGenerator random) {
        this.queue = queue;
        this.random = random;
        this.suspects = new Suspects(queue, queue.server.getScheduledPool());
    }

    /** Returns the policy that is in effect now. */
    public QueueRetryPolicy policy() {
        var configured = configured();
        return queue.rules
                .governing()
                .map(attributes -> RetryAttributes.applyTo(configured, attributes))
                .orElse(configured);
    }

    /** Returns the policy of the address settings. */
    public QueueRetryPolicy configured() {
        var settings = settings();
        return new QueueRetryPolicy(
                Math.max(0, settings.getMaxDeliveryAttempts()),
                new BackOff(
                        settings.getRedeliveryDelay(),
                        settings.getRedeliveryMultiplier(),
                        settings.getMaxRedeliveryDelay(),
                        settings.getRedeliveryCollisionAvoidanceFactor()),
                queue.getAddress().equals(settings.getDeadLetterAddress())
                        ? ""
                        : Objects.toString(settings.getDeadLetterAddress(), ""),
                Set.of());
    }

    private AddressSettings settings() {
        return queue.server
                .getAddressSettingsRepository()
                .getMatch(queue.getAddress().toString());
    }

    /** Returns how often a delivery has failed and left its message in the queue. */
    public long count() {
        return count.get();
    }

    /** Counts a retry, and returns the pause before it. */
    long beginRetry(int failures) {
        count.incrementAndGet();
        return backOffMillis(failures);
    }

    long backOffMillis(int failures) {
        return policy().backOff().millisAfter(failures, random);
    }

    void onConsumerAdded() {
        isSetToOneAttempt = settings().getMaxDeliveryAttempts() == 1;
    }

    /** Returns whether the consumer may get the message now. The caller must hold the queue's monitor. */
    boolean offer(ServerConsumer consumer, MessageReference ref) {
        if (queue.isNonDestructive()) {
            return true; // Its consumers share the reference.
        }
        if (isNoted(ref)) {
            if (consumer.getAttachment(NAME) == null) {
                consumer.addAttachment(NAME, nameOf(consumer));
            }
            note(ref, (String) consumer.getAttachment(NAME));
        }
        return suspects.admits(consumer, ref);
    }

    /** Returns whether a waiting message has failed before and has one attempt left. */
    boolean isLastRetry(MessageReference ref) {
        return ref.getDeliveryCount() > 0 && policy().attempts() == ref.getDeliveryCount() + 1;
    }

    /** Must be called before a message is leased. */
    void onLease(MessageReference ref, Supplier<String> client) {
        if (isNoted(ref)) {
            note(ref, client.get());
        }
    }

    private boolean isNoted(MessageReference ref) {
        return ref.getDeliveryCount() > 0 || isSetToOneAttempt || queue.rules.maxReceiveCount() == 1;
    }

    private static void note(MessageReference ref, String consumer) {
        ref.setProtocolData(Attempt.class, new Attempt(ref.getDeliveryCount(), consumer));
    }

    /** Records who rejects a message, which ends even its first attempt. */
    public static void onRejection(MessageReference ref, ServerConsumer consumer) {
        if (ref.getQueue() instanceof EngineQueue queue && !consumer.isClosed()) {
            var earlier = Attempt.of(ref).earlierFailures();
            ref.setProtocolData(
                    Attempt.class, new Attempt(earlier, queue.retries().nameOf(consumer)));
        }
    }

    private String nameOf(ServerConsumer consumer) {
        return TraceClientContext.nameOf(queue.server.getSessionByID(consumer.getSessionID()));
    }

    /** Must be called when a consumer no longer holds a message. */
    void onSettled() {
        suspects.onSettled();
    }

    /**
     * Returns how the delivery of a released message has failed, or an empty result if it counts as no attempt. A message that
     * is only likely to have crashed its consumer keeps its last attempt until {@link Suspects} has proved it.
     */
    Optional<DeliveryFailure> failureOf(MessageReference ref, @Nullable FailureReport report) {
        var hasFailed = ref.getDeliveryCount() > Attempt.of(ref).earlierFailures();
        var isExcused = false;
        if (report != null
                && report.isResent()
                && report.kind() == Kind.CONNECTION_LOST
                && queue.rules.maxReceiveCount() == 0) {
            isExcused = true; // Devices lose their connections often.
        } else if (report != null && report.blame() != Blame.CERTAIN && !queue.isNonDestructive()) {
            var verdict = Suspects.onConsumerLost(ref);
            if (verdict == Suspects.Verdict.GUILTY && !hasFailed) {
                ref.incrementDeliveryCount();
                hasFailed = true;
            }
            isExcused = verdict == Suspects.Verdict.INNOCENT
                    || (verdict == Suspects.Verdict.UNKNOWN && policy().isExhaustedBy(ref.getDeliveryCount()));
        } else if (hasFailed && (report == null || report.kind() != Kind.CONNECTION_LOST)) {
            Suspects.clear(ref);
        }
        if (hasFailed && isExcused) {
            ref.decrementDeliveryCount();
        }
        return hasFailed && !isExcused ? Optional.of(describe(ref, report, Kind.ROLLED_BACK)) : Optional.empty();
    }

    /** Completes the report of a message with its last consumer. */
    static DeliveryFailure describe(MessageReference ref, @Nullable FailureReport report, Kind unreported) {
        var consumer = Attempt.of(ref).consumer();
        return report == null
                ? new DeliveryFailure(unreported, consumer, "")
                : new DeliveryFailure(report.kind(), consumer, report.error());
    }
}
