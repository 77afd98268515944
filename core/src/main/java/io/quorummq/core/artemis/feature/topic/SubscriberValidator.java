/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.catalog.SharedAddressRouter;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.queue.QueueAttribute;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Checks, before anything is published to a topic, that a subscription matches and its queue has capacity, so that
 * no copy is lost silently.
 */
record SubscriberValidator(
        ActiveMQServer server,
        SubscriptionManager subscriptions,
        QueueLookup lookup,
        SendPolicy policy,
        InstantSource clock) {

    /**
     * Returns whether a message with this routing type would reach CMQ subscriptions if it matched their filters. A
     * message without a routing type goes to the queue of the same name, if there is one.
     */
    boolean hasSubscriptions(SimpleString address, @Nullable RoutingType kind) throws ActiveMQException {
        if (kind == RoutingType.ANYCAST) {
            return false;
        }
        var bindings = lookup.bindings(address);
        return (bindings.stream().anyMatch(SubscriberValidator::isSubscription) || hasUnserved(address))
                && (kind == RoutingType.MULTICAST
                        || !SharedAddressRouter.isQueueNamedAfter(address, server.locateQueue(address)));
    }

    boolean hasUnserved(SimpleString topic) {
        return !subscriptions.unservedAt(topic).isEmpty();
    }

    /** Rejects the messages if an unreadable subscription would miss any of them. */
    void requireServed(SimpleString topic, List<Message> messages) {
        for (var lost : subscriptions.unservedAt(topic)) {
            if (messages.stream().anyMatch(lost.matcher()::match)) {
                throw CmqError.INTERNAL_ERROR.explained(
                        "the stored subscription " + lost.id()
                                + " cannot be read and would miss the message: create it again with the name that 'quorummq cluster status' shows");
            }
        }
    }

    private static boolean isSubscription(Binding binding) {
        return binding.getBindable() instanceof QueueForwarder || InternalQueues.PUSH.include(binding.getUniqueName());
    }

    /** Rejects the messages if any of them matches no subscriber. JMS subscribers count too. */
    void requireSubscribers(SimpleString topic, List<Message> messages) throws Exception {
        requireServed(topic, messages);
        // Artemis binds wildcard subscribers to a topic without other subscribers only when it first routes to it.
        server.getPostOffice().getAddressManager().getBindingsForRoutingAddress(topic);
        var subscribers = of(topic);
        var name = policy.ownerOf(topic.toString()).nameOf(topic.toString());
        if (subscribers.isEmpty()) {
            throw CmqError.NO_SUBSCRIPTION.because("topicName", name);
        }
        if (!messages.stream()
                .allMatch(message -> subscribers.stream().anyMatch(subscriber -> accepts(subscriber, message)))) {
            throw CmqError.NOBODY_MATCHES.because("topicName", name);
        }
    }

    /** Rejects the messages if any queue that would get copies has no capacity for them. */
    void requireCapacity(SimpleString topic, List<Message> messages) throws ActiveMQException {
        requireServed(topic, messages);
        for (var subscriber : of(topic)) {
            if (subscriber.getBindable() instanceof QueueForwarder forwarder) {
                var copies = messages.stream()
                        .filter(message -> accepts(subscriber, message))
                        .toList();
                requireCapacity(forwarder, copies);
                requireRoomInBacklog(forwarder, copies.size());
            }
        }
    }

    /** A held subscription keeps no more messages than its queue may have. */
    private void requireRoomInBacklog(QueueForwarder forwarder, int added) {
        var kept = forwarder.keptCount();
        if (kept == 0
                || added == 0
                || !(server.locateQueue(forwarder.getForwardAddress()) instanceof GateQueue queue)) {
            return;
        }
        queue.rules().record().ifPresent(record -> {
            var max = QueueAttribute.MAX_MESSAGES.of(record.attributes());
            if (kept + added > max) {
                throw CmqError.TOO_MANY_MESSAGES.because(
                        "held messages for queue " + queue.getName(), kept + added, "at most " + max);
            }
        });
    }

    void requireCapacity(QueueForwarder forwarder, List<Message> messages) {
        if (messages.isEmpty()
                || !(server.locateQueue(forwarder.getForwardAddress()) instanceof GateQueue queue)
                || queue.rules().record().isEmpty()) {
            return;
        }
        var areDelayed = MessageMapper.dueMillis(messages.get(0)) > clock.millis();
        policy.check(SendPath.SUBSCRIBED_QUEUE, ApiSend.forward(queue, messages, areDelayed));
    }

    private List<Binding> of(SimpleString topic) throws ActiveMQException {
        return lookup.bindings(topic).stream()
                .filter(binding -> !isQueue(binding))
                .toList();
    }

    private static boolean accepts(Binding subscriber, Message message) {
        return subscriber.getFilter() == null || subscriber.getFilter().match(message);
    }

    /**
     * Returns whether the binding is an anycast queue, which shares its address with the topic but receives no
     * published messages.
     */
    static boolean isQueue(Binding binding) {
        return binding.getBindable() instanceof Queue queue && queue.getRoutingType() == RoutingType.ANYCAST;
    }
}
