/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.queue.send.SendLimits;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.queue.send.SendTransaction;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rules for JMS and AMQP publishers on a topic that has CMQ subscriptions. Other topics are not affected.
 */
final class PublishRulesPlugin implements SendStep {
    private final SubscriberValidator subscribers;
    private final SendLimits limits;

    PublishRulesPlugin(SubscriberValidator subscribers, SendLimits limits) {
        this.subscribers = subscribers;
        this.limits = limits;
    }

    /** Rejects a message for which a subscribed queue has no capacity, before any copy is made. */
    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString topic)
            throws ActiveMQException {
        if (!subscribers.hasSubscriptions(topic, RoutingTypes.of(message))) {
            return;
        }
        try {
            subscribers.requireCapacity(topic, List.of(message));
        } catch (CmqException full) {
            var refusal = SendRejectedException.forLimit(full);
            SendTransaction.fail(session, tx, refusal);
            throw refusal;
        }
        prepare(topic, message);
    }

    /** Covers the messages that no client sends to the topic itself, such as those of a divert. */
    @Override
    public void beforeStore(Message message, RoutingContext context) throws ActiveMQException {
        var topic = context.getAddress(message);
        if (subscribers.hasUnserved(topic) && subscribers.hasSubscriptions(topic, context.getRoutingType())) {
            try {
                subscribers.requireServed(topic, List.of(message));
            } catch (CmqException unserved) {
                throw new SendRejectedException(unserved.message());
            }
        }
    }

    /** Makes a message for the topic's subscriptions durable. */
    void prepare(SimpleString topic, Message message) throws ActiveMQException {
        if (!message.isDurable() && !limits.storesAsSent(topic.toString())) {
            DurabilityUpgrade.makeDurable(message);
            MessageEncoding.update(message);
        }
    }
}
