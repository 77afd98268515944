/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.EngineStorageManager;
import io.quorummq.core.queue.MessageEnd;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;

/** Corrects the queues that Artemis has chosen for a message, and notes in its routing whether the target stores it. */
record QueueSelection(ActiveMQServer server, TargetInspector targets, UnstoredMessages unstored) {
    void beforeStore(Routing routing) throws ActiveMQException {
        if (routing.dropsQueueName && routing.context.getQueueCount() > 0) {
            // The filters of automatic dead-letter and expiry queues expect the bare address.
            routing.message.setAddress(routing.address);
        }
        preferAutomaticQueue(routing);
        leaveOutTopicListeners(routing);
        var isReached = targets.isReached(routing);
        if (!isReached && !routing.isReplaced && routing.origin != Origin.OTHER) {
            noteMiss(routing);
        }
        if (leaveOutFullAddresses(routing) ? targets.isReached(routing) : isReached) {
            routing.root.stored++;
        } else if (routing.decidesLeaving()) {
            leaveOutListeners(routing);
        }
    }

    /** Accounts for the full addresses that have dropped the message instead of writing it. */
    void afterStore(Routing routing) {
        var full = EnginePagingStore.addressesThatDropped(routing.message);
        if (full.isEmpty()) {
            return;
        }
        var dropped = MessageRouter.queuesOf(routing.context).stream()
                .filter(queue -> full.contains(queue.getAddress()))
                .toList();
        if (!dropped.stream().allMatch(queue -> targets.isListener(queue, routing))) {
            routing.root.stored--;
        }
        dropped.forEach(queue -> unstored.addDropped(
                routing,
                new NotStored(MessageEnd.ADDRESS_FULL, queue.getAddress(), queue),
                actionIfFull(queue, routing)));
    }

    /** Notes that no target has taken the message. Listeners get it only if that is all that becomes of it. */
    private void noteMiss(Routing routing) throws ActiveMQException {
        var isHeard = routing.context.getQueueCount() > 0;
        if (isHeard && routing.context.getRoutingType() == RoutingType.MULTICAST && !routing.leavesQueue()) {
            return;
        }
        if (routing.origin == Origin.EXPIRY
                && !routing.isRedirected
                && QueueAddress.targetsOf(server, routing.address).isEmpty()) {
            // Artemis would have discarded the message if no listener were bound to the expiry address.
            routing.root.stored++;
            return;
        }
        var failure = targets.whyNoQueue(routing).orElse(null);
        if (failure == null) {
            return;
        }
        var action = routing.origin.actionFor(failure.reason());
        if (isHeard && failure.reason() == MessageEnd.NO_SUBSCRIBER) {
            action = Origin.Action.NONE;
        } else if (isHeard && isRedirectedByArtemis(routing)) {
            // Artemis takes the listeners for a route.
            action = Origin.Action.DEAD_LETTER;
        }
        unstored.add(routing, failure, action);
        if (action == Origin.Action.REJECT || action == Origin.Action.DEAD_LETTER) {
            leaveOutListeners(routing);
        }
    }

    private static void leaveOutListeners(Routing routing) {
        routing.context.clear().setReusable(false);
    }

    /** A listener that is full misses the message, which has no other consequence. */
    private Origin.Action actionIfFull(Queue queue, Routing routing) {
        return targets.isListener(queue, routing)
                ? Origin.Action.DROP
                : routing.origin.actionFor(MessageEnd.ADDRESS_FULL);
    }

    boolean isRedirectedByArtemis(Routing routing) {
        var isDirect = routing.origin == Origin.MOVE || routing.dropsQueueName || routing.only != null;
        return !isDirect && !routing.isRedirected && !routing.isReplaced && targets.redirects(routing.address);
    }

    /** Keeps a dead letter or an expired message that has an automatic queue out of the general queue of the address. */
    private static void preferAutomaticQueue(Routing routing) {
        var context = routing.context;
        if (context.getQueueCount() < 2 || !routing.leavesQueue()) {
            return;
        }
        var queues = MessageRouter.queuesOf(context);
        if (queues.stream()
                .anyMatch(queue -> QueueAddress.collectedAddress(queue).isPresent())) {
            context.clear().setReusable(false);
            queues.stream()
                    .filter(queue -> !QueueAddress.isPlain(queue))
                    .forEach(queue -> context.addQueue(queue.getAddress(), queue));
        }
    }

    /**
     * Keeps a dead letter or an expired message that is for a queue from the wildcard subscribers of topics. It has no routing
     * type, because its target may also be a topic.
     */
    private void leaveOutTopicListeners(Routing routing) {
        var context = routing.context;
        if (context.getQueueCount() < 2 || context.getRoutingType() != null) {
            return;
        }
        var hasLeftQueue = routing.leavesQueue()
                || (routing.origin == Origin.FORWARDED
                        && routing.message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS) != null);
        var queues = hasLeftQueue ? MessageRouter.queuesOf(context) : List.<Queue>of();
        if (queues.stream().anyMatch(queue -> !targets.isListener(queue, routing) && !isSubscription(queue))) {
            context.clear().setReusable(false);
            queues.stream()
                    .filter(queue ->
                            !isSubscription(queue) || queue.getAddress().equals(routing.address))
                    .forEach(queue -> context.addQueue(queue.getAddress(), queue));
        }
    }

    private static boolean isSubscription(Queue queue) {
        return queue.getRoutingType() == RoutingType.MULTICAST && !QueueAddress.isAutomatic(queue);
    }

    /**
     * Keeps a message from full addresses where Artemis would do more harm: it fails the transaction, which other moved
     * messages share, and deletes the body of a large message, which other addresses share.
     *
     * @return whether a queue was left out
     */
    private boolean leaveOutFullAddresses(Routing routing) throws ActiveMQException {
        var context = routing.context;
        var sharesBody = routing.message.isLargeMessage()
                && context.getContexListing().size() > 1
                && !routing.message.hasScheduledDeliveryTime();
        if (!routing.leavesQueue() && !sharesBody) {
            return false;
        }
        var queues = MessageRouter.queuesOf(context);
        var full = routing.leavesQueue() && isDiskFull(routing.root)
                ? queues
                : queues.stream()
                        .filter(queue -> !InternalQueues.OUTBOX.include(queue.getName()))
                        .filter(queue -> queue.getPagingStore() instanceof EnginePagingStore pages
                                && (pages.dropsMessages() || (routing.leavesQueue() && pages.rejectsMessages())))
                        .toList();
        if (full.isEmpty()) {
            return false;
        }
        context.clear().setReusable(false);
        for (var queue : queues) {
            if (full.contains(queue)) {
                unstored.add(
                        routing,
                        new NotStored(MessageEnd.ADDRESS_FULL, queue.getAddress(), queue),
                        actionIfFull(queue, routing));
            } else {
                context.addQueue(queue.getAddress(), queue);
            }
        }
        return true;
    }

    /**
     * The copies from many subscriptions could fill the disk. One measurement decides for all targets, because the message would
     * leave its queue if only some of them stored it.
     */
    private boolean isDiskFull(Routing root) {
        if (root.isDiskFull == null) {
            root.isDiskFull =
                    server.getStorageManager() instanceof EngineStorageManager storage && storage.rejectsCopies();
        }
        return root.isDiskFull;
    }
}
