/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.queue.MessageEnd;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Finds out whether the target of a routing stores its message, and why not. */
record TargetInspector(ActiveMQServer server) {
    /** Returns whether a queue other than a listener is about to get the message. */
    boolean isReached(Routing routing) {
        for (var listed : routing.context.getContexListing().values()) {
            if (hasTarget(listed.getDurableQueues(), routing) || hasTarget(listed.getNonDurableQueues(), routing)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasTarget(List<Queue> queues, Routing routing) {
        for (var i = 0; i < queues.size(); i++) {
            if (!isListener(queues.get(i), routing)) {
                return true;
            }
        }
        return false;
    }

    boolean isListener(Queue queue, Routing routing) {
        return (QueueAddress.isListener(server, queue, routing.address) || isHiddenByQueue(queue, routing))
                && !routing.namesQueue();
    }

    /** A message without a routing type is meant for the queue, and not for a topic of the same name. */
    private boolean isHiddenByQueue(Queue subscription, Routing routing) {
        return routing.context.getRoutingType() == null
                && subscription.getRoutingType() == RoutingType.MULTICAST
                && !QueueAddress.isAutomatic(subscription)
                && server.getPostOffice().getAddressManager().getBinding(routing.address)
                        instanceof LocalQueueBinding named
                && QueueAddress.isPlain(named.getQueue());
    }

    /** Returns whether all queues that are bound to the address are listeners, and there is one. */
    boolean hasOnlyListeners(SimpleString destination) throws Exception {
        var address = CompositeAddress.extractAddressName(destination);
        var bindings = server.getPostOffice().getAddressManager().getBindingsForRoutingAddress(address);
        return bindings != null
                && bindings.hasLocalBinding()
                && bindings.getBindings().stream()
                        .allMatch(binding -> !(binding.getBindable() instanceof Queue queue)
                                || QueueAddress.isListener(server, queue, address));
    }

    /** Returns why no queue has taken the message. The result is empty if its address only passes messages on. */
    Optional<NotStored> whyNoQueue(Routing routing) {
        var named = Objects.requireNonNullElse(routing.message.getAddressSimpleString(), routing.address);
        var isQualified = CompositeAddress.isFullyQualified(named);
        var address = isQualified ? named : routing.address;
        var type = routing.context.getRoutingType();
        if (isQualified || routing.only != null || type != RoutingType.MULTICAST) {
            for (var binding :
                    routing.only == null ? QueueAddress.bindingsOf(server, address) : List.of(routing.only)) {
                if (binding.getBindable() instanceof Queue queue
                        && (routing.only != null || isMeant(queue, address, type))) {
                    return Optional.of(new NotStored(reasonOf(queue), address, queue));
                }
            }
        }
        if (!isQualified && routing.hasCopies) {
            return Optional.empty();
        }
        return Optional.of(new NotStored(isQualified ? MessageEnd.UNROUTABLE : reasonOf(routing), address, null));
    }

    private static boolean isMeant(Queue queue, SimpleString address, @Nullable RoutingType type) {
        return CompositeAddress.isFullyQualified(address)
                ? queue.getName().equals(CompositeAddress.extractQueueName(address))
                        && (type == null || type == queue.getRoutingType())
                : queue.getRoutingType() == RoutingType.ANYCAST
                        && queue.getAddress().equals(address);
    }

    private static MessageEnd reasonOf(Queue queue) {
        if (!queue.isEnabled()) {
            return MessageEnd.DISABLED;
        }
        if (queue.isPurgeOnNoConsumers() && (queue.getFilter() == null || queue.getConsumerCount() == 0)) {
            return MessageEnd.NO_CONSUMER;
        }
        return queue.getFilter() == null ? MessageEnd.UNROUTABLE : MessageEnd.FILTERED;
    }

    /** Tells a missing queue from a topic without subscribers, and from a reply for which nobody waits any more. */
    private MessageEnd reasonOf(Routing routing) {
        var type = routing.context.getRoutingType();
        if (type == RoutingType.MULTICAST) {
            return MessageEnd.NO_SUBSCRIBER;
        }
        var address = routing.address;
        var known = server.getAddressInfo(address);
        // A session has created or rejected an unknown address unless it is a topic.
        if (type == null
                && (known == null
                        ? routing.origin == Origin.CLIENT
                        : known.getRoutingTypes().contains(RoutingType.MULTICAST))) {
            return MessageEnd.NO_SUBSCRIBER;
        }
        if (known == null ? TenantResolver.isGeneratedName(address.toString()) : known.isTemporary()) {
            return MessageEnd.NO_CONSUMER;
        }
        var hasFilteringDivert = (known == null || known.getRoutingTypes().contains(RoutingType.ANYCAST))
                && QueueAddress.bindingsOf(server, address).stream()
                        .anyMatch(binding -> binding instanceof DivertBinding
                                && binding.getAddress().equals(address));
        return hasFilteringDivert ? MessageEnd.FILTERED : MessageEnd.UNROUTABLE;
    }

    /** Returns whether Artemis sends the messages that no queue of the address takes to its dead-letter address. */
    boolean redirects(SimpleString address) {
        var settings = server.getAddressSettingsRepository().getMatch(address.toString());
        return settings.isSendToDLAOnNoRoute() && settings.getDeadLetterAddress() != null;
    }
}
