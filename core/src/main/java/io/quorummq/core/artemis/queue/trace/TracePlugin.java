/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Routing;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceStage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Traces the events that a queue is not notified of: a message being sent to it, and a message being delivered to a JMS
 * or AMQP consumer.
 */
final class TracePlugin implements SendStep, ActiveMQServerMessagePlugin {
    private final TraceEngine engine;
    private final TraceRecorder recorder;
    private final MessageRouter router;

    TracePlugin(TraceEngine engine, MessageRouter router) {
        this.router = router;
        this.engine = engine;
        this.recorder = engine.recorder();
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        TraceClientContext.enter(() -> TraceClientContext.nameOf(session));
    }

    @Override
    public void afterSend(ServerSession session, @Nullable Transaction tx, Message message, RoutingStatus result) {
        TraceClientContext.leave();
    }

    @Override
    public void onSendFailure(ServerSession session, @Nullable Transaction tx, Message message, Exception failure) {
        TraceClientContext.leave();
    }

    /** Creates the events for a send. Runs before a delayed message is diverted from its queues to a bucket. */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var events = new ArrayList<TraceEvent>(0);
        var address = context.getAddress(message);
        if (engine.topics().isTraced(address) && isPublish(context)) {
            published(message, router.routingOf(message, context), events);
        }
        for (var queues : context.getContexListing().values()) {
            queues.getDurableQueues().forEach(queue -> routed(message, queue, events));
            queues.getNonDurableQueues().forEach(queue -> routed(message, queue, events));
        }
        if (!events.isEmpty()) {
            recorder.beforeStore(message.getMessageID(), events);
        }
    }

    /**
     * Returns whether the routing is a publish to a topic. It is not when the broker routes a message to a single
     * subscription's queue without duplicate detection.
     */
    private static boolean isPublish(RoutingContext context) {
        if (context.getRoutingType() != null) {
            return context.getRoutingType() == RoutingType.MULTICAST && context.isDuplicateDetection();
        }
        return context.getContexListing().values().stream()
                .flatMap(queues -> queues.getDurableQueues().stream())
                .noneMatch(queue -> queue.getRoutingType() == RoutingType.ANYCAST);
    }

    private void published(Message message, Routing routing, List<TraceEvent> events) {
        var address = routing.address();
        var topic = TraceDestination.topic(address.toString());
        var traced = TraceRecorder.describe(message);
        var now = recorder.now();
        events.add(new TraceEvent(
                now, TraceStage.PRODUCED, topic, "", traced, TraceClientContext.current(), origin(message)));
        ForwardOrigin.of(message)
                .ifPresent(from -> events.add(
                        new TraceEvent(now, TraceStage.FORWARDED, topic, "", traced, from.user(), from.detail())));
        engine.topics().queuesFor(address, message).forEach((subscription, queue) -> {
            if (!routing.hasFailedAt(queue.address())) {
                events.add(new TraceEvent(
                        now, TraceStage.STORED, topic, subscription, traced, "", "in queue " + queue.value()));
            }
        });
    }

    private void routed(Message message, Queue queue, List<TraceEvent> events) {
        if (!(queue instanceof TraceableQueue target) || !target.trace().isOn()) {
            return;
        }
        var traced = TraceRecorder.describe(message);
        if (queue.getRoutingType() == RoutingType.ANYCAST) {
            events.add(
                    target.trace().event(TraceStage.PRODUCED, traced, TraceClientContext.current(), origin(message)));
            ForwardOrigin.of(message)
                    .ifPresent(from ->
                            events.add(target.trace().event(TraceStage.FORWARDED, traced, from.user(), from.detail())));
        }
        if (queue.getPagingStore() instanceof EnginePagingStore pages && pages.dropsMessages()) {
            return;
        }
        var due = MessageMapper.dueMillis(message);
        events.add(target.trace()
                .event(
                        TraceStage.STORED,
                        traced,
                        "",
                        due > recorder.now() ? "due at " + Instant.ofEpochMilli(due) : ""));
    }

    private static String origin(Message message) {
        return MessageMapper.deadLetter(message)
                .map(letter -> "dead letter of " + letter.sourceQueue())
                .orElse("");
    }

    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        var id = message.getMessageID();
        if (recorder.isBeingStored(id)) {
            recorder.whenDurable(context.getTransaction(), () -> recorder.stored(id), () -> recorder.storeAborted(id));
        }
    }

    @Override
    public void onStoreFailure(Message message) {
        recorder.storeAborted(message.getMessageID());
    }

    @Override
    public void beforeDeliver(ServerConsumer consumer, MessageReference ref) {
        if (consumer.getQueue() instanceof TraceableQueue queue && queue.trace().isOn() && !consumer.isBrowseOnly()) {
            queue.trace().delivered(ref, engine.nameOf(consumer));
        }
    }
}
