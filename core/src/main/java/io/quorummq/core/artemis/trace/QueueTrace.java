/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.trace;

import io.quorummq.core.trace.Destination;
import io.quorummq.core.trace.Stage;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracedMessage;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** The trace of one queue, or that of its topic if the queue is a subscription's. Does nothing while that is off. */
public final class QueueTrace {
    /** Artemis calls every way out of a queue an acknowledgement; who knows better says so right before it. */
    private static final ThreadLocal<@Nullable Departure> ANNOUNCED = new ThreadLocal<>();

    private final Queue queue;
    private final BooleanSupplier hasAttribute;
    private final TraceEngine engine;
    private final Recorder recorder;

    /** @param stage null where the message only goes to wait elsewhere */
    private record Departure(
            long queue, long message, @Nullable Stage stage, String detail) {}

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

    /** Who is at work on this thread, for what is done for them on another. */
    public String client() {
        return isOn() && !isOfTopic() ? Clients.current() : "";
    }

    /** This client has the message now; its count includes this time. */
    public void delivered(MessageReference ref, String client) {
        if (isOn()) {
            recorder.record(event(Stage.DELIVERED, ref, client, "attempt " + ref.getDeliveryCount()));
        }
    }

    /** Who had the message has it no more, and it stays. */
    public void returned(MessageReference ref, String reason) {
        if (isOn()) {
            recorder.record(event(Stage.RETURNED, ref, "", reason));
        }
    }

    /** What it means that this thread acknowledges the message next. */
    public void leavesAs(MessageReference ref, @Nullable Stage stage, String detail) {
        if (isOn()) {
            ANNOUNCED.set(new Departure(queue.getID(), ref.getMessageID(), stage, detail));
        }
    }

    /** Asked before the acknowledgement: properties that are decoded after it stay charged to the address for good. */
    public Optional<TraceEvent> leaving(MessageReference ref, AckReason reason, @Nullable ServerConsumer consumer) {
        if (!isOn()) {
            return Optional.empty();
        }
        var departure = departure(ref, reason);
        return Optional.ofNullable(departure.stage())
                .map(stage ->
                        event(stage, ref, consumer == null ? client() : engine.nameOf(consumer), departure.detail()));
    }

    /** The message was acknowledged, which is not durable yet. */
    public void left(@Nullable Transaction tx, TraceEvent leaving) {
        recorder.whenDurable(tx, () -> recorder.record(leaving), () -> {});
    }

    private Departure departure(MessageReference ref, AckReason reason) {
        var announced = ANNOUNCED.get();
        ANNOUNCED.set(null);
        if (announced != null && announced.queue() == queue.getID() && announced.message() == ref.getMessageID()) {
            return announced;
        }
        var detail = switch (reason) {
            case NORMAL, EXPIRED -> "";
            case KILLED -> "cleared";
            case REPLACED -> "replaced by a newer one";
        };
        return new Departure(
                queue.getID(), ref.getMessageID(), reason == AckReason.EXPIRED ? Stage.EXPIRED : Stage.DELETED, detail);
    }

    /** All that was produced since then comes again. */
    public void rewound(Instant since, String client) {
        if (isOn()) {
            recorder.record(event(Stage.REWOUND, TracedMessage.allSince(since.toEpochMilli()), client, "to " + since));
        }
    }

    private TraceEvent event(Stage stage, MessageReference ref, String client, String detail) {
        recorder.arrived(ref.getMessageID());
        return event(stage, Recorder.describe(ref.getMessage()), client, detail);
    }

    TraceEvent event(Stage stage, TracedMessage message, String client, String detail) {
        var destination = new Destination(queue.getAddress().toString(), isOfTopic());
        var subscription = isOfTopic() ? engine.topics().subscriptionOf(queue.getName()) : "";
        return new TraceEvent(recorder.now(), stage, destination, subscription, message, client, detail);
    }
}
