/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.artemis.message.convert.RedeliveredReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Sender;

/** Interprets the outcomes on one link that Qpid JMS chooses by itself, as far as they concern the {@link RedeliveredFlag}. */
public final class QpidJmsOutcomes {
    private final boolean isQpidJms;
    private boolean isTransacted;
    private boolean acceptsFlag;

    QpidJmsOutcomes(Sender link) {
        isQpidJms = isQpidJms(link);
    }

    /** Returns whether the consumer's client is Qpid JMS. */
    public static boolean appliesTo(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link && isQpidJms(link.getSender());
    }

    static boolean isQpidJms(Sender link) {
        var client = link.getSession().getConnection().getRemoteProperties();
        return client != null && "QpidJMS".equals(client.get(AmqpSupport.PRODUCT));
    }

    /** Must be called for each outcome before it is applied. */
    void inspect(Delivery delivery, MessageReference shown) {
        var state = delivery.getRemoteState();
        if (state instanceof Accepted || state instanceof TransactionalState) {
            isTransacted = state instanceof TransactionalState;
            acceptsFlag |= RedeliveredReference.showsOnlyFlag(shown);
        } else if (isQpidJms
                && state instanceof Released
                && !isTransacted
                && delivery.equals(delivery.getLink().head())) {
            // A listener has thrown. Prefetched messages are released only in a transaction or behind an unsettled one.
            RedeliveredFlag.set(shown);
        }
    }

    /** Returns whether a rejection may be due to {@code maxRedeliveries=0}, which keeps flagged messages from the application. */
    boolean mayRejectForFlag(MessageReference shown) {
        return isQpidJms && !acceptsFlag && RedeliveredReference.showsOnlyFlag(shown);
    }
}
