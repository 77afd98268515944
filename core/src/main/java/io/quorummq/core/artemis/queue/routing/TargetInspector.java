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
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Finds out why the target of a routing does not store its message. */
record TargetInspector(ActiveMQServer server) {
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

    /** A queue with a wildcard address only listens in, as a subscription does. */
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
