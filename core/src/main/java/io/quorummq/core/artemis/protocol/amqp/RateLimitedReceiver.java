/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.connection.flow.AmqpInput;
import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.AmqpPeer;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.queue.send.RejectedSends;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.upload.Upload;
import io.quorummq.core.artemis.storage.upload.Uploads;
import io.quorummq.core.artemis.tenant.ForeignTenantException;
import io.quorummq.core.artemis.tenant.SendRateLimits;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPLargeMessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerReceiverContext;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Receiver;
import org.jspecify.annotations.Nullable;

/**
 * Receives messages from one AMQP producer and enforces rate limits through link credit. A rate-limited producer gets a
 * small amount of credit at a time, and none while it exceeds the rate.
 */
final class RateLimitedReceiver extends ProtonServerReceiverContext {
    private final Function<@Nullable SimpleString, SendRateLimits> rates;
    private final SendPolicy policy;
    private final @Nullable AmqpInput input;
    private final AmqpPeer peer;
    private long lastBytes = Long.MAX_VALUE;
    private boolean isWaiting;
    private @Nullable ServerSession session;

    /** The pre-settled message that Artemis is checking before it passes it to the session. */
    private @Nullable Message unconfirmed;

    RateLimitedReceiver(
            AMQPConnectionContext connection,
            AMQPSessionContext session,
            Receiver receiver,
            Function<@Nullable SimpleString, SendRateLimits> rates,
            SendPolicy policy) {
        super(session.getSessionSPI(), connection, session, receiver);
        this.rates = rates;
        this.policy = policy;
        this.peer = AmqpPeer.of(receiver.getSession().getConnection());
        this.input = IncomingFlowControl.amqpInputOf(
                connection.getConnectionCallback().getTransportConnection());
    }

    /** Selects the reader for a message. Called for each frame until it is known whether the message is large. */
    @Override
    protected @Nullable MessageReader trySelectMessageReader(Receiver link, Delivery delivery) {
        if (input != null && delivery.isPartial()) {
            input.onPartial(delivery);
        }
        var reader = IncomingTransferValidator.reader(
                this, delivery, super.trySelectMessageReader(link, delivery), this::closeCurrentReader);
        return reader instanceof AMQPLargeMessageReader
                ? new LargeTransferReader(this, this::beginUpload, this::closeCurrentReader)
                : reader;
    }

    private Upload beginUpload(AMQPLargeMessage message) {
        if (session == null) {
            session = LinkSubscription.serverSession(protonSession)
                    .orElseThrow(() -> new IllegalStateException("the session of the link has closed"));
        }
        return policy.uploads().begin(session, message, () -> destinationOf(message));
    }

    private Uploads.Destination destinationOf(Message message) {
        var target = isAnonymousRelay() ? message.getAddressSimpleString() : address;
        try {
            return new Uploads.Destination(target, super.deduceRoutingType(message));
        } catch (RuntimeException malformed) {
            return new Uploads.Destination(target, null);
        }
    }

    @Override
    protected void actualDelivery(
            Message message, Delivery delivery, DeliveryAnnotations annotations, Receiver link, Transaction tx) {
        if (input != null) {
            input.onMessage(sessionSPI, delivery, message);
        }
        if (!isUnconfirmed(delivery)) {
            super.actualDelivery(message, delivery, annotations, link, tx);
            return;
        }
        var target = isAnonymousRelay() ? message.getAddressSimpleString() : address;
        if (target == null || isRejecting(target)) {
            // Artemis would drop the message without a trace.
            disconnect(target == null ? "the message has no address" : "address " + target + " is full");
        }
        unconfirmed = message;
        try {
            super.actualDelivery(message, delivery, annotations, link, tx);
        } finally {
            unconfirmed = null;
        }
    }

    static boolean isUnconfirmed(Delivery delivery) {
        return delivery.remotelySettled() && !(delivery.getRemoteState() instanceof TransactionalState);
    }

    private boolean isRejecting(SimpleString target) {
        try {
            var paging = protonSession.getServer().getPagingManager();
            return protonSession.getServer().getAddressInfo(target) != null
                    && paging.getPageStore(target) instanceof EnginePagingStore pages
                    && pages.isRejectingMessages();
        } catch (Exception e) {
            return false; // Artemis makes the same call, and reports its failure.
        }
    }

    /** Handles the rejections that precede the session's send. On the session's own thread, that has been done. */
    @Override
    public void deliveryFailed(Delivery delivery, Receiver link, Exception rejection) {
        if (connection.isHandler() && isUnconfirmed(delivery)) {
            var message = unconfirmed;
            if (message != null && rejection instanceof ActiveMQAMQPNotFoundException) {
                var client = connection.getConnectionCallback().getProtonConnectionDelegate();
                sessionSPI.execute(
                        () -> RejectedSends.settleEarly(protonSession.getServer(), policy, client, message, rejection));
            } else {
                disconnect(String.valueOf(rejection.getMessage()));
            }
        }
        if (rejection instanceof ForeignTenantException foreign) {
            failTransaction(delivery, foreign);
        }
        super.deliveryFailed(delivery, link, rejection);
    }

    /** Artemis does this only for its own error about a missing address. */
    private void failTransaction(Delivery delivery, ForeignTenantException reason) {
        if (delivery.getRemoteState() instanceof TransactionalState state) {
            try {
                sessionSPI.getTransaction(state.getTxnId(), false).markAsRollbackOnly(reason);
            } catch (ActiveMQAMQPException ended) {
                // No commit can follow.
            }
        }
    }

    private void disconnect(String cause) {
        var client = connection.getConnectionCallback().getProtonConnectionDelegate();
        UnconfirmedProducers.disconnect(protonSession.getServer(), client, cause);
    }

    /** Determines the routing type of each message and records it for {@link RoutingTypes#of}. */
    @Override
    protected @Nullable RoutingType deduceRoutingType(Message message) {
        lastBytes = message.getWholeMessageSize();
        try {
            if (message instanceof AMQPMessage amqp) {
                AddedFields.removeStaleRouting(amqp, peer);
            }
            var decided = super.deduceRoutingType(message);
            if (decided == message.getRoutingType()) {
                return decided;
            }
            if (getExplicitRoutingType() != null) {
                RoutingTypes.decide(message, decided);
            } else {
                RoutingTypes.assume(message, decided);
            }
            return decided;
        } catch (RuntimeException malformed) {
            // Artemis rejects the message, but settles it without having counted it.
            incrementSettle();
            throw malformed;
        }
    }

    @Override
    protected void doCreditTopUpRun() {
        var binding = rates.apply(getAddressInUse());
        if (!binding.isLimited()) {
            super.doCreditTopUpRun();
            return;
        }
        if (isWaiting || !isStarted()) {
            return;
        }
        isWaiting = true;
        var pause = binding.pause();
        if (pause.isZero()) {
            sessionSPI.flow(getAddressInUse(), () -> connection.runNow(() -> grant(binding)));
        } else {
            BackgroundTasks.after(
                    protonSession.getServer().getScheduledPool(),
                    pause,
                    () -> connection.runLater(() -> {
                        isWaiting = false;
                        doCreditTopUpRun();
                    }));
        }
    }

    private void grant(SendRateLimits binding) {
        isWaiting = false;
        var more = (int) Math.min(connection.getAmqpCredits(), binding.credit(lastBytes))
                - receiver.getCredit()
                - pendingSettles;
        if (more > 0 && isStarted()) {
            receiver.flow(more);
            connection.flush();
        }
    }
}
