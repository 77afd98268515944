/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import java.util.EnumSet;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Separates a queue from a topic with the same name, which share one address. A message without a routing type goes
 * only to the queue, whereas Artemis would deliver it to both. An automatic dead-letter or expiry queue gets its messages
 * in addition to the queue whose address it shares.
 */
public record SharedAddressRouter(ActiveMQServer server) implements SendStep {
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        if (context.getRoutingType() != null || context.getQueueCount() == 0) {
            return;
        }
        var address = context.getAddress(message);
        var origin = MessageRouter.of(server).routingOf(message, context).origin();
        if ((origin == Origin.DEAD_LETTERING || origin == Origin.EXPIRY)
                && !CompositeAddress.isFullyQualified(message.getAddress())) {
            addQueueOfOtherKind(address, message, context);
        }
        if (context.getQueueCount() > 1) {
            leaveOutSubscriptions(address, context);
        }
    }

    /** Automatic queues are anycast by default, so Artemis would let them take turns with the shared queue. */
    private void addQueueOfOtherKind(SimpleString address, Message message, RoutingContext context) {
        var chosen = MessageRouter.queuesOf(context).stream()
                .filter(queue -> isAnycastAt(address, queue))
                .findAny();
        if (chosen.isEmpty()) {
            return;
        }
        for (var binding : QueueAddress.bindingsOf(server, address)) {
            if (binding.getBindable() instanceof Queue queue
                    && isAnycastAt(address, queue)
                    && QueueAddress.isAutomatic(queue) != QueueAddress.isAutomatic(chosen.get())
                    && queue.isEnabled()
                    && !(queue.isPurgeOnNoConsumers() && queue.getConsumerCount() == 0)
                    && (queue.getFilter() == null || queue.getFilter().match(message))) {
                context.addQueue(address, queue);
                return;
            }
        }
    }

    private static boolean isAnycastAt(SimpleString address, Queue queue) {
        return queue.getRoutingType() == RoutingType.ANYCAST
                && queue.getAddress().equals(address);
    }

    private static void leaveOutSubscriptions(SimpleString address, RoutingContext context) {
        var queues = MessageRouter.queuesOf(context);
        if (queues.stream().anyMatch(queue -> isQueueNamedAfter(address, queue))
                && queues.removeIf(queue -> isSubscriptionOf(address, queue))) {
            context.clear().setReusable(false);
            queues.forEach(queue -> context.addQueue(queue.getAddress(), queue));
        }
    }

    /**
     * Reports both routing types for an address in the response to a core client. The client would otherwise refuse to
     * use a topic-only address as a queue, and vice versa, although the broker would add the missing routing type.
     */
    public static BindingQueryResult withBothRoutingTypes(BindingQueryResult found) {
        var address = found.getAddressInfo();
        if (address == null || address.isTemporary() || !found.isAutoCreateAddresses()) {
            return found;
        }
        return new BindingQueryResult(
                found.isExists(),
                new AddressInfo(address.getName(), EnumSet.allOf(RoutingType.class)),
                found.getQueueNames(),
                found.isAutoCreateQueues(),
                found.isAutoCreateAddresses(),
                found.isDefaultPurgeOnNoConsumers(),
                found.getDefaultMaxConsumers(),
                found.isDefaultExclusive(),
                found.isDefaultLastValue(),
                found.getDefaultLastValueKey(),
                found.isDefaultNonDestructive(),
                found.getDefaultConsumersBeforeDispatch(),
                found.getDefaultDelayBeforeDispatch());
    }

    /** Returns whether this is the queue that hides the topic of the address from messages without a routing type. */
    public static boolean isQueueNamedAfter(SimpleString address, @Nullable Queue queue) {
        return queue != null && isAnycastAt(address, queue) && queue.getName().equals(address);
    }

    /** The queue for the dead letters or expired messages of one address is no subscription. */
    private static boolean isSubscriptionOf(SimpleString address, Queue queue) {
        return queue.getRoutingType() == RoutingType.MULTICAST
                && queue.getAddress().equals(address)
                && !QueueAddress.isAutomatic(queue);
    }
}
