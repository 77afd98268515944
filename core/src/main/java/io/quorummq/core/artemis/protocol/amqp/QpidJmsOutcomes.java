/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.convert.RedeliveredReference;
import java.time.Duration;
import java.time.InstantSource;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Sender;

/** Interprets the outcomes on one link that Qpid JMS chooses by itself. */
public final class QpidJmsOutcomes {
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    private final InstantSource clock;
    private final boolean isQpidJms;
    private boolean isTransacted;
    private boolean acceptsFlag;

    QpidJmsOutcomes(Sender link, InstantSource clock) {
        this.clock = clock;
        this.isQpidJms = isQpidJms(link);
    }

    /** Returns whether the consumer's client is Qpid JMS. */
    public static boolean appliesTo(ServerConsumer consumer) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link && isQpidJms(link.getSender());
    }

    static boolean isQpidJms(Sender link) {
        var client = link.getSession().getConnection().getRemoteProperties();
        return client != null && "QpidJMS".equals(client.get(AmqpSupport.PRODUCT));
    }

    /** Must be called for each outcome before it is applied. Returns the delivery with the outcome that the client means. */
    Delivery interpret(Delivery delivery, MessageReference shown) {
        var state = delivery.getRemoteState();
        if (state instanceof Accepted || state instanceof TransactionalState) {
            isTransacted = state instanceof TransactionalState;
            acceptsFlag |= RedeliveredReference.showsOnlyFlag(shown);
        } else if (isQpidJms
                && state instanceof Released
                && !isTransacted
                && delivery.equals(delivery.getLink().head())) {
            // A listener has thrown. Prefetched messages are released only in a transaction or behind an unsettled one.
            var failed = new Modified();
            failed.setDeliveryFailed(true);
            return DefaultOutcome.settledWith(delivery, failed);
        } else if (isQpidJms
                && state instanceof Modified modified
                && Boolean.TRUE.equals(modified.getUndeliverableHere())
                && !mayHaveExpired(shown.getMessage().getExpiration())) {
            // The library has given up, because of maxRedeliveries. It also returns an expired message in this way.
            return DefaultOutcome.settledWith(delivery, new Rejected());
        }
        return delivery;
    }

    private boolean mayHaveExpired(long expiration) {
        return expiration != 0 && expiration < clock.millis() + CLOCK_SKEW_MAX.toMillis();
    }

    /** Returns whether a rejection may be due to {@code maxRedeliveries=0}, which keeps flagged messages from the application. */
    boolean mayRejectForFlag(MessageReference shown) {
        return isQpidJms && !acceptsFlag && RedeliveredReference.showsOnlyFlag(shown);
    }
}
