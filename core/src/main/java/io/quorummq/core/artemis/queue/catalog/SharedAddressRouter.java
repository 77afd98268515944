/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import java.util.ArrayList;
import java.util.EnumSet;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;

/**
 * Separates a queue from a topic with the same name, which share one address. A message without a routing type goes
 * only to the queue, whereas Artemis would deliver it to both.
 */
public final class SharedAddressRouter implements ActiveMQServerMessagePlugin {
    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
        if (context.getRoutingType() != null || context.getQueueCount() < 2) {
            return;
        }
        var forQueues = new ArrayList<Queue>();
        context.getContexListing().values().forEach(list -> {
            list.getDurableQueues().stream()
                    .filter(SharedAddressRouter::isQueue)
                    .forEach(forQueues::add);
            list.getNonDurableQueues().stream()
                    .filter(SharedAddressRouter::isQueue)
                    .forEach(forQueues::add);
        });
        if (!forQueues.isEmpty() && forQueues.size() < context.getQueueCount()) {
            context.clear().setReusable(false);
            forQueues.forEach(queue -> context.addQueue(queue.getAddress(), queue));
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

    private static boolean isQueue(Queue queue) {
        return queue.getRoutingType() == RoutingType.ANYCAST;
    }
}
