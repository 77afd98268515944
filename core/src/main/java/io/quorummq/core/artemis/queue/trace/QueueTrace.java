/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.trace.TracedMessage;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Records the trace events of one queue, or of its topic if the queue belongs to a subscription. Does nothing while
 * tracing is off.
 */
public final class QueueTrace {
    private final Queue queue;
    private final BooleanSupplier hasAttribute;
    private final TraceEngine engine;
    private final TraceRecorder recorder;

    /**
     * The reason why a message leaves a queue, where Artemis sees only an acknowledgement.
     *
     * @param stage the stage to record, or null if the message only moves to a bucket
     */
    public record Removal(@Nullable TraceStage stage, String detail) {
        public static final Removal POSTPONED = new Removal(null, "");
    }

    QueueTrace(Queue queue, BooleanSupplier hasAttribute, TraceEngine engine) {
        this.queue = queue;
        this.hasAttribute = hasAttribute;
        this.engine = engine;
        this.recorder = engine.recorder();
    }

    public boolean isOn() {
        return isOfTopic() ? engine.topics().isTraced(queue.getAddress()) : hasAttribute.getAsBoolean();
    }

    private boolean isOfTopic() {
        return queue.getRoutingType() == RoutingType.MULTICAST;
    }

    /** Returns the current thread's client, so that work done for it on another thread can be attributed to it. */
    public String client() {
        return isOn() && !isOfTopic() ? TraceClientContext.current() : "";
    }

    /** Runs work on this thread and attributes its events to a {@linkplain #client client} of another thread. */
    public <T> T onBehalfOf(String client, Callable<T> work) throws Exception {
        TraceClientContext.enter(() -> client);
        try {
            return work.call();
        } finally {
            TraceClientContext.leave();
        }
    }

    /** Records a delivery to the client. The message's delivery count already includes this delivery. */
    public void delivered(MessageReference ref, String client) {
        if (isOn()) {
            recorder.record(event(TraceStage.DELIVERED, ref, client, "attempt " + ref.getDeliveryCount()));
        }
    }

    /** Records that the message was released and remains in the queue. */
    public void returned(MessageReference ref, String reason) {
        if (isOn()) {
            recorder.record(event(TraceStage.RETURNED, ref, "", reason));
        }
    }

    /**
     * Creates the event for a message that is about to be acknowledged. Must be called before the acknowledgement,
     * because properties that are decoded afterwards count toward the address's size permanently.
     *
     * @param known the reason, if the caller has stated one
     */
    public Optional<TraceEvent> removalEvent(
            MessageReference ref, AckReason reason, @Nullable ServerConsumer consumer, @Nullable Removal known) {
        if (!isOn()) {
            return Optional.empty();
        }
        var departure = known == null ? removalOf(reason) : known;
        return Optional.ofNullable(departure.stage())
                .map(stage ->
                        event(stage, ref, consumer == null ? client() : engine.nameOf(consumer), departure.detail()));
    }

    /** Records the event of an acknowledged message once the acknowledgement is durable. */
    public void recordRemoval(@Nullable Transaction tx, TraceEvent leaving) {
        recorder.whenDurable(tx, () -> recorder.record(leaving), () -> {});
    }

    private static Removal removalOf(AckReason reason) {
        var detail = switch (reason) {
            case NORMAL, EXPIRED -> "";
            case KILLED -> "cleared";
            case REPLACED -> "replaced by a newer one";
        };
        return new Removal(reason == AckReason.EXPIRED ? TraceStage.EXPIRED : TraceStage.DELETED, detail);
    }

    /** Records a rewind, which replays all messages produced since the given time. */
    public void rewound(Instant since, String client) {
        if (isOn()) {
            recorder.record(
                    event(TraceStage.REWOUND, TracedMessage.allSince(since.toEpochMilli()), client, "to " + since));
        }
    }

    private TraceEvent event(TraceStage stage, MessageReference ref, String client, String detail) {
        recorder.stored(ref.getMessageID());
        return event(stage, TraceRecorder.describe(ref.getMessage()), client, detail);
    }

    TraceEvent event(TraceStage stage, TracedMessage message, String client, String detail) {
        var destination = new TraceDestination(
                (isOfTopic() ? queue.getAddress() : QueueAddress.destinationOf(queue)).toString(), isOfTopic());
        var subscription = isOfTopic() ? engine.topics().subscriptionOf(queue.getName()) : "";
        return new TraceEvent(recorder.now(), stage, destination, subscription, message, client, detail);
    }
}
