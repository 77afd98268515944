/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import java.util.EnumSet;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.jspecify.annotations.Nullable;

/**
 * Separates a queue from a topic with the same name, which share one address. A message without a routing type goes
 * only to the queue, whereas Artemis would deliver it to both.
 */
public final class SharedAddressRouter implements SendStep {
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        if (context.getRoutingType() != null || context.getQueueCount() < 2) {
            return;
        }
        var address = context.getAddress(message);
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
        return queue != null
                && queue.getRoutingType() == RoutingType.ANYCAST
                && queue.getName().equals(address)
                && queue.getAddress().equals(address);
    }

    /** The queue for the dead letters or expired messages of one address is no subscription. */
    private static boolean isSubscriptionOf(SimpleString address, Queue queue) {
        var filter = queue.getFilter();
        return queue.getRoutingType() == RoutingType.MULTICAST
                && queue.getAddress().equals(address)
                && !(queue.isAutoCreated()
                        && filter != null
                        && filter.getFilterString().startsWith(Message.HDR_ORIGINAL_ADDRESS));
    }
}
