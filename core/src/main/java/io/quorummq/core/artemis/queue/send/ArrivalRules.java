/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.storage.message.SourceTopic;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.thread.OffsetClock;
import java.time.InstantSource;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;

/**
 * Applies the rules of the queues that get a message, whatever name its sender has used. It sets the arrival time, from
 * which retention and replay count, and makes the copies for durable queues durable.
 */
public record ArrivalRules(MessageRouter router, SendLimits limits, InstantSource clock) implements SendStep {
    @Override
    public void beforeStore(Message message, RoutingContext context) throws ActiveMQException {
        if (context.getQueueCount() == 0) {
            return;
        }
        var routing = router.routingOf(message, context);
        if (needsArrivalTime(message, context, routing.root().origin())) {
            MessageMapper.stamp(message, clock.millis());
        } else if (routing.root().origin() == Origin.CLIENT && message instanceof ICoreMessage) {
            MessageMapper.removeStamp(message);
        }
        if (routing.origin() == Origin.CLIENT && message instanceof ICoreMessage) {
            SourceTopic.forget(message);
        }
        if (routing.origin() == Origin.FEDERATION) {
            MessageIds.forgetOrigin(message);
        }
        var isOfProducer = routing.root().origin().source() == Origin.Source.PRODUCER;
        if (isOfProducer
                && routing.isCopy()
                && !message.isDurable()
                && !limits.storesAsSent(routing.root().address().toString())
                && hasDurableQueue(context, this::storesDurably)) {
            DurabilityUpgrade.makeDurable(message);
            MessageEncoding.update(message);
        }
    }

    /** The property is left out where the timestamp of the message will do. */
    private boolean needsArrivalTime(Message message, RoutingContext context, Origin origin) {
        return switch (origin) {
            case HTTP -> false;
            case OTHER -> hasDurableQueue(context, ArrivalRules::hasRetention);
            // If the clock has been advanced, the producer's timestamp would make the message appear old already.
            case CLIENT, FEDERATION ->
                hasDurableQueue(context, ArrivalRules::hasRetention)
                        || message.getTimestamp() <= 0
                        || OffsetClock.offsetMillis(clock) > 0;
            default -> true;
        };
    }

    private static boolean hasDurableQueue(RoutingContext context, Predicate<Queue> wanted) {
        for (var listed : context.getContexListing().values()) {
            for (var queue : listed.getDurableQueues()) {
                if (wanted.test(queue)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasRetention(Queue queue) {
        return queue instanceof GateQueue gate
                && (gate.rules().record().filter(QueueRecord::governed).isPresent()
                        || InternalQueues.PUSH.include(queue.getName()));
    }

    private boolean storesDurably(Queue queue) {
        return queue.getRoutingType() == RoutingType.ANYCAST
                && !InternalQueues.OUTBOX.include(queue.getName())
                && !limits.storesAsSent(queue.getAddress().toString());
    }
}
