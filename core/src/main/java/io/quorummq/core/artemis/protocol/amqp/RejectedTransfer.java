/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonAbstractReceiver;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.amqp.transport.SenderSettleMode;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Receiver;
import org.jspecify.annotations.Nullable;

/** Discards the frames of a rejected message, and tells its producer as early as possible. The link stays open. */
final class RejectedTransfer implements MessageReader {
    private final ProtonAbstractReceiver link;
    private final ActiveMQException error;
    private final Runnable closeReader;
    private boolean hasOutcome;

    RejectedTransfer(ProtonAbstractReceiver link, ActiveMQException error, Runnable closeReader) {
        this.link = link;
        this.error = error;
        this.closeReader = closeReader;
    }

    @Override
    public @Nullable Message readBytes(Delivery delivery) throws Exception {
        var receiver = (Receiver) delivery.getLink();
        receiver.recv();
        if (!delivery.isPartial()) {
            end(delivery, receiver);
        } else if (!hasOutcome) {
            rejectEarly(delivery, receiver);
        }
        return null;
    }

    /**
     * Sends the outcome without settling the delivery, whose remaining frames Proton still needs it for. On a link with mixed
     * settlement, only the last frame shows whether the producer waits for an outcome.
     */
    private void rejectEarly(Delivery delivery, Receiver receiver) throws Exception {
        var connection = link.getConnection();
        if (RateLimitedReceiver.isUnconfirmed(delivery)) {
            UnconfirmedProducers.disconnect(
                    link.getSessionContext().getServer(),
                    connection.getConnectionCallback().getProtonConnectionDelegate(),
                    String.valueOf(error.getMessage()));
        } else if (receiver.getRemoteSenderSettleMode() == SenderSettleMode.UNSETTLED
                && error.getType() == ActiveMQExceptionType.ADDRESS_FULL) {
            failTransaction(delivery);
            var rejected = new Rejected();
            rejected.setError(new ErrorCondition(AmqpError.RESOURCE_LIMIT_EXCEEDED, error.getMessage()));
            delivery.disposition(rejected);
            hasOutcome = true;
            connection.flush();
        }
    }

    private void end(Delivery delivery, Receiver receiver) throws Exception {
        receiver.advance();
        closeReader.run();
        if (hasOutcome) {
            link.incrementSettle();
            link.settle(delivery);
            link.getConnection().flush();
        } else {
            failTransaction(delivery);
            link.incrementSettle();
            link.deliveryFailed(delivery, receiver, error);
        }
    }

    private void failTransaction(Delivery delivery) throws Exception {
        if (delivery.getRemoteState() instanceof TransactionalState state) {
            link.getSessionContext()
                    .getSessionSPI()
                    .getTransaction(state.getTxnId(), false)
                    .markAsRollbackOnly(error);
        }
    }

    @Override
    public MessageReader open() {
        return this;
    }

    @Override
    public void close() {}

    @Override
    public @Nullable DeliveryAnnotations getDeliveryAnnotations() {
        return null;
    }
}
