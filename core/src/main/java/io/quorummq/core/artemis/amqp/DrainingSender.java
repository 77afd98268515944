/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.amqp;

import io.quorummq.core.artemis.convert.ShownReference;
import java.util.function.BiConsumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPIllegalStateException;
import org.apache.activemq.artemis.protocol.amqp.logger.ActiveMQAMQPProtocolMessageBundle;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionImpl;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Sender;
import org.jspecify.annotations.Nullable;

/**
 * Sends a consumer its messages, and ends a drain when the credit is used up or the queue has nothing more for it (AMQP 1.0,
 * 2.6.7). Artemis ends it after one round of deliveries, which also ends at a large message, at a full connection, and where the
 * next messages are on a page.
 */
final class DrainingSender extends ProtonServerSenderContext {
    /** After so many rounds without a message the rest is for others: a queue asks for credit before it looks at the selector. */
    private static final int FRUITLESS_ROUNDS_MAX = 1_000;

    private final BiConsumer<ServerConsumer, MessageReference> refusals;
    private final SettledAcks acks;
    private boolean isAnswerAwaited;
    private boolean isDraining;
    private int creditBefore;
    private int fruitlessRounds;
    private volatile boolean isMoreLikely;
    private volatile @Nullable ProtonTransactionImpl transaction;

    DrainingSender(
            AMQPConnectionContext connection,
            Sender sender,
            AMQPSessionContext session,
            BiConsumer<ServerConsumer, MessageReference> refusals) {
        super(connection, sender, session, session.getSessionSPI());
        this.refusals = refusals;
        this.acks = new SettledAcks(connection, session.getSessionSPI());
    }

    @Override
    public int deliverMessage(MessageReference ref, ServerConsumer consumer) throws Exception {
        var delivered = super.deliverMessage(ref, consumer);
        if (ref instanceof ShownReference shown && shown.isWorthReleasing()) {
            connection.runNow(shown::release); // runs after the write, on the same thread
        }
        return delivered;
    }

    @Override
    public void onMessage(Delivery delivery) throws ActiveMQAMQPException {
        var state = delivery.getRemoteState();
        if (!isClosed() && state instanceof TransactionalState inTransaction) {
            transaction = (ProtonTransactionImpl)
                    getSessionContext().getSessionSPI().getTransaction(inTransaction.getTxnId(), false);
        }
        if (isRefusal(state) && delivery.getContext() instanceof MessageReference ref) {
            refusals.accept(getBrokerConsumer(), ref);
        }
        isAnswerAwaited = !delivery.remotelySettled();
        if (isAnswerAwaited || !(state instanceof Accepted)) {
            acks.commit();
        }
        super.onMessage(delivery);
    }

    @Override
    protected void doAck(Message message) throws ActiveMQAMQPIllegalStateException {
        if (isAnswerAwaited) {
            super.doAck(message);
            return;
        }
        try {
            acks.add(getBrokerConsumer(), message);
        } catch (Exception e) {
            throw ActiveMQAMQPProtocolMessageBundle.BUNDLE.errorAcknowledgingMessage(
                    message.toString(), e.getMessage());
        }
    }

    @Override
    public void close(boolean isByClient) throws ActiveMQAMQPException {
        acks.commit();
        super.close(isByClient);
    }

    @Override
    public void close(ErrorCondition condition) throws ActiveMQAMQPException {
        acks.commit();
        super.close(condition);
    }

    private static boolean isRefusal(@Nullable DeliveryState state) {
        return state instanceof Rejected
                || (state instanceof Modified modified && Boolean.TRUE.equals(modified.getUndeliverableHere()));
    }

    /** Whether the client has accepted messages in a transaction that it has not decided; Qpid JMS does so before it hands them out. */
    boolean isInTransaction() {
        var last = transaction;
        return last != null && !last.isDischarged();
    }

    @Override
    public void onFlow(int credit, boolean drain) {
        super.onFlow(credit, false);
        if (drain && !isDraining) {
            isDraining = true;
            fruitlessRounds = 0;
            deliver();
        }
    }

    /** One round: what lies on pages is read first, on the thread that delivers. */
    private void deliver() {
        var queue = getBrokerConsumer().getQueue();
        isMoreLikely = false;
        creditBefore = sender.getCredit();
        queue.forceDelivery();
        if (getBrokerConsumer().isBrowseOnly()) {
            getBrokerConsumer().promptDelivery(); // a browser goes through the queue by itself
        }
        queue.getExecutor().execute(() -> queue.getExecutor().execute(() -> connection.runNow(this::afterRound)));
    }

    private void afterRound() {
        if (isClosed() || !sender.getDrain()) {
            isDraining = false;
        } else if (messageWriter.isWriting()) {
            afterDelivery = this::deliver;
        } else if (connection.flowControl(() -> connection.runLater(this::deliver))) {
            fruitlessRounds = sender.getCredit() == creditBefore ? fruitlessRounds + 1 : 0;
            if (isMoreLikely && sender.getCredit() > 0 && fruitlessRounds < FRUITLESS_ROUNDS_MAX) {
                deliver();
            } else {
                drained();
            }
        }
    }

    private void drained() {
        isDraining = false;
        connection.instantFlush(); // Proton would write the end ahead of transfers that do not fit into its buffer
        sender.drained();
        connection.instantFlush();
        super.onFlow(sender.getCredit(), false);
    }

    /** Asked for each message that is there, so a round was the last one only if nobody asked. */
    @Override
    public boolean hasCredits() {
        isMoreLikely = true;
        return super.hasCredits();
    }
}
