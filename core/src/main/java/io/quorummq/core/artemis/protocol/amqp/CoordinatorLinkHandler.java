/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonDeliveryHandler;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionHandler;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionImpl;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Delivery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the coordinator link on which an AMQP client declares and discharges transactions. Transactions that are
 * still open when the link closes are rolled back (AMQP 1.0, 4.2). Artemis would keep them, and the messages received
 * in them, until the connection closes.
 */
final class CoordinatorLinkHandler implements ProtonDeliveryHandler {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLinkHandler.class);

    private final ProtonTransactionHandler artemis;
    private final AMQPSessionCallback session;
    private final List<ProtonTransactionImpl> undecided = new ArrayList<>();

    CoordinatorLinkHandler(ProtonTransactionHandler artemis, AMQPSessionCallback session) {
        this.artemis = artemis;
        this.session = session;
    }

    @Override
    public void onMessage(Delivery delivery) throws ActiveMQAMQPException {
        IncomingTransferValidator.checkWhole(delivery);
        artemis.onMessage(delivery);
        undecided.removeIf(ProtonTransactionImpl::isDischarged);
        if (artemis.getCurrentTransaction() instanceof ProtonTransactionImpl current
                && !current.isDischarged()
                && !undecided.contains(current)) {
            undecided.add(current);
        }
        var input = IncomingFlowControl.amqpInputOf(session.getTransportConnection());
        if (input != null) {
            input.onCoordinatorMessage(!undecided.isEmpty());
        }
    }

    /** Returns the most recently declared transaction that has not been discharged. */
    Optional<ProtonTransactionImpl> latest() {
        return undecided.isEmpty() ? Optional.empty() : Optional.of(undecided.getLast());
    }

    @Override
    public void onFlow(int credit, boolean drain) {
        artemis.onFlow(credit, drain);
    }

    @Override
    public void close(boolean isLinkClosed) {
        var left = List.copyOf(undecided);
        undecided.clear();
        if (!left.isEmpty()) {
            session.withinSessionExecutor(() -> left.forEach(this::rollBack));
        }
    }

    @Override
    public void close(ErrorCondition condition) {
        close(true);
    }

    /** Rolls back the transaction, unless the connection has closed in the meantime and already done so. */
    private void rollBack(ProtonTransactionImpl transaction) {
        if (transaction.isDischarged()) {
            return;
        }
        try {
            session.getTransaction(new Binary(transaction.getXid().getGlobalTransactionId()), true)
                    .rollback();
        } catch (Exception e) {
            LOG.warn(
                    "Failed to roll back a transaction that an AMQP client left open;"
                            + " the messages that it holds may stay unavailable until the next failover or restart",
                    e);
        }
    }
}
