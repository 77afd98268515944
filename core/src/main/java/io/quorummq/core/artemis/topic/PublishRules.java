/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.topic;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.amqp.LinkRouting;
import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.artemis.send.DurableForm;
import io.quorummq.core.artemis.send.Refusal;
import io.quorummq.core.artemis.send.SendLimits;
import io.quorummq.core.artemis.send.SendTransaction;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** What binds JMS and AMQP publishers of a topic that has subscriptions of CMQ callers; on other topics they are free. */
final class PublishRules implements ActiveMQServerMessagePlugin {
    private final Subscribers subscribers;
    private final SendLimits limits;
    private final InstantSource clock;

    PublishRules(Subscribers subscribers, SendLimits limits, InstantSource clock) {
        this.subscribers = subscribers;
        this.limits = limits;
        this.clock = clock;
    }

    /** Refuses what a queue has no room for, before any copy is made. */
    @Override
    public void beforeSend(
            ServerSession session, @Nullable Transaction tx, Message message, boolean direct, boolean noAutoCreateQueue)
            throws ActiveMQException {
        var topic = message.getAddressSimpleString();
        if (topic == null || !subscribers.haveSubscriptions(topic, LinkRouting.of(message))) {
            return;
        }
        try {
            subscribers.requireRoom(topic, List.of(message));
        } catch (CmqException full) {
            var refusal = new Refusal(full.message());
            SendTransaction.fail(session, tx, refusal);
            throw refusal;
        }
        // the publisher's own clock may be days behind, and subscriptions keep a message for one
        MessageMapper.stamp(message, clock.millis());
        if (!message.isDurable() && !limits.storesAsSent(topic.toString())) {
            DurableForm.give(message);
            message.reencode();
        }
    }
}
