/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.message.convert.ConvertedMessageReference;
import io.quorummq.core.artemis.message.convert.DeliveryMemory;
import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.message.convert.PagedPull;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.artemis.message.convert.RedeliveredReference;
import io.quorummq.core.artemis.queue.QueueRetries;
import io.quorummq.core.message.DeliveryFailure.Kind;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPIllegalStateException;
import org.apache.activemq.artemis.protocol.amqp.logger.ActiveMQAMQPProtocolMessageBundle;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageWriter;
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
 * Sends messages to an AMQP consumer and completes a drain only when the credit is used up or the queue has no more
 * messages for the consumer (AMQP 1.0, 2.6.7). Artemis completes a drain after one delivery round, but a round also
 * ends at a large message, when the connection is not writable, and when the next messages are paged.
 */
final class DrainingSender extends ProtonServerSenderContext {
    /**
     * The number of rounds without a delivery after which the remaining messages are assumed to be for other consumers.
     * This is needed because a queue checks for credit before it evaluates the selector.
     */
    private static final int FRUITLESS_ROUNDS_MAX = 1_000;

    private static final Duration MEMORY_PAUSE = Duration.ofMillis(25);

    private final BiConsumer<ServerConsumer, MessageReference> refusals;
    private final @Nullable SuspendingController suspending;
    private final SettledAckBatcher acks;
    private final QpidJmsOutcomes qpid;
    private boolean isAnswerAwaited;
    private boolean isDraining;
    private @Nullable PagedPull pull;
    private int creditBefore;
    private int fruitlessRounds;
    private volatile boolean isMoreLikely;
    private volatile @Nullable ProtonTransactionImpl transaction;
    private @Nullable WriterView writerView;

    /** What {@link #getSessionContext} returns to the thread that is creating a writer. */
    private record WriterView(Thread creator, AMQPSessionContext session) {}

    /**
     * Creates the link's handler.
     *
     * @param controller null if the link cannot need another shard
     */
    DrainingSender(
            AMQPConnectionContext connection,
            Sender sender,
            AMQPSessionContext session,
            BiConsumer<ServerConsumer, MessageReference> refusals,
            InstantSource clock,
            @Nullable SuspendingController controller) {
        super(
                connection,
                sender,
                session,
                session.getSessionSPI(),
                controller == null ? new PacingController(session, sender) : controller);
        this.suspending = controller;
        this.refusals = refusals;
        this.acks = new SettledAckBatcher(connection, session.getSessionSPI());
        this.qpid = new QpidJmsOutcomes(sender, clock);
    }

    @Override
    public int deliverMessage(MessageReference ref, ServerConsumer consumer) throws Exception {
        var delivered = super.deliverMessage(ref, consumer);
        if (ref instanceof ConvertedMessageReference shown && shown.isWorthReleasing()) {
            connection.runNow(shown::release); // Runs after the write, on the same thread.
        }
        return delivered;
    }

    /** Creates one of Artemis' writers, whose constructors take their connection from {@link #getSessionContext}. */
    MessageWriter createWriter(PacedConnection paced, Supplier<MessageWriter> constructor) {
        writerView = new WriterView(
                Thread.currentThread(),
                new AMQPSessionContext(sessionSPI, paced, sender.getSession(), protonSession.getServer()));
        try {
            return constructor.get();
        } finally {
            writerView = null;
        }
    }

    @Override
    public AMQPSessionContext getSessionContext() {
        var view = writerView;
        return view != null && view.creator().equals(Thread.currentThread()) ? view.session() : protonSession;
    }

    @Override
    public void onMessage(Delivery updated) throws ActiveMQAMQPException {
        var delivery = DefaultOutcome.applyIfSettled(updated);
        if (!isClosed() && delivery.getContext() instanceof MessageReference shown) {
            delivery = qpid.interpret(delivery, shown);
            if (isRejection(delivery.getRemoteState()) && qpid.mayRejectForFlag(shown)) {
                redeliverWithoutFlag(delivery, shown);
                return;
            }
            report(delivery.getRemoteState(), shown);
        }
        var state = delivery.getRemoteState();
        if (state instanceof TransactionalState && delivery.getContext() instanceof MessageReference shown) {
            delivery.setContext(RedeliveredReference.stored(shown)); // A rollback finds the delivery by this reference.
        }
        if (!isClosed() && state instanceof TransactionalState inTransaction) {
            transaction = (ProtonTransactionImpl)
                    getSessionContext().getSessionSPI().getTransaction(inTransaction.getTxnId(), false);
        }
        if (isRejection(state) && !isRetried(state) && delivery.getContext() instanceof MessageReference ref) {
            refusals.accept(getBrokerConsumer(), RedeliveredReference.stored(ref));
        }
        isAnswerAwaited = !delivery.remotelySettled();
        if (isAnswerAwaited || !(state instanceof Accepted)) {
            acks.commit();
        }
        super.onMessage(delivery);
    }

    private void report(@Nullable DeliveryState state, MessageReference shown) {
        if (state instanceof Rejected rejected) {
            var ref = RedeliveredReference.stored(shown);
            new FailureReport(
                            isRetried(state) ? Kind.FAILED : Kind.REJECTED,
                            LinkFailurePolicy.textOf(rejected.getError()))
                    .attachTo(ref);
            QueueRetries.onRejection(ref, getBrokerConsumer());
        } else if (state instanceof Modified modified && Boolean.TRUE.equals(modified.getDeliveryFailed())) {
            new FailureReport(Kind.FAILED, null).attachTo(RedeliveredReference.stored(shown));
        }
    }

    /** Releases a rejected message without counting an attempt. A second rejection cannot be due to the flag, and takes effect. */
    private void redeliverWithoutFlag(Delivery delivery, MessageReference ref) throws ActiveMQAMQPException {
        acks.commit();
        RedeliveredFlag.hideOnce(ref, getBrokerConsumer());
        try {
            getSessionContext().getSessionSPI().cancel(getBrokerConsumer(), ref.getMessage(), false);
        } catch (Exception e) {
            throw ActiveMQAMQPProtocolMessageBundle.BUNDLE.errorCancellingMessage(
                    Long.toString(ref.getMessageID()), e.getMessage());
        }
        delivery.settle();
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
        var endsSource = isByClient && !isClosed() && LinkSubscription.endsWithLink(sender);
        if (endsSource && !LinkSubscription.hasFailed(sender)) {
            for (var delivery : DefaultOutcome.applyToUnsettled(sender)) {
                onMessage(delivery);
            }
        }
        acks.commit();
        super.close(endsSource);
        if (endsSource && suspending != null) {
            suspending.deleteQueue();
        }
    }

    @Override
    public void close(ErrorCondition condition) throws ActiveMQAMQPException {
        acks.commit();
        UnusedCredit.giveBack(connection, sender);
        super.close(condition);
    }

    private static boolean isRejection(@Nullable DeliveryState state) {
        return state instanceof Rejected
                || (state instanceof Modified modified && Boolean.TRUE.equals(modified.getUndeliverableHere()));
    }

    private boolean isRetried(@Nullable DeliveryState state) {
        return state instanceof Rejected
                && connection.getProtocolManager().isAmqpTreatRejectAsUnmodifiedDeliveryFailed();
    }

    /**
     * Returns whether the client has accepted messages in a transaction that is still open. Qpid JMS does this before
     * it passes messages to the application.
     */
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
            pull = getBrokerConsumer() instanceof RemoteConsumer
                    ? null
                    : new PagedPull(getBrokerConsumer().getQueue(), true);
            deliver();
        } else if (drain) {
            // The client has used up the credit of its last drain, and the round in progress knows nothing of this one.
            isMoreLikely = true;
        }
    }

    /** Runs one delivery round. Paged messages are read first, on the delivery thread. */
    private void deliver() {
        isMoreLikely = false;
        creditBefore = sender.getCredit();
        if (pull == null) {
            ((RemoteConsumer) getBrokerConsumer()).forceDelivery(0, () -> connection.runNow(this::afterRound));
            return;
        }
        if (getBrokerConsumer().isBrowseOnly()) {
            getBrokerConsumer().promptDelivery(); // A browser iterates over the queue on its own.
        }
        var permit = DeliveryPermit.of(getBrokerConsumer());
        pull.runRound(() -> permit.afterHeldDeliveries(() -> connection.runNow(this::afterRound)));
    }

    private void afterRound() {
        var transport = connection.getConnectionCallback().getTransportConnection();
        Runnable retry = () -> connection.runLater(this::deliver);
        if (isClosed() || !sender.getDrain()) {
            isDraining = false;
        } else if (messageWriter.isWriting()) {
            afterDelivery = this::deliver;
        } else if (sender.getCredit() > 0
                && DeliveryMemory.isAwaitedBy(getBrokerConsumer())
                && fruitlessRounds < FRUITLESS_ROUNDS_MAX) {
            fruitlessRounds = sender.getCredit() == creditBefore ? fruitlessRounds + 1 : 0;
            BackgroundTasks.after(connection.getProtocolManager().getServer().getScheduledPool(), MEMORY_PAUSE, retry);
        } else if (!DeliveryMemory.retryIfDenied(getBrokerConsumer(), transport, retry)
                && connection.flowControl(retry::run)) {
            fruitlessRounds = sender.getCredit() == creditBefore ? fruitlessRounds + 1 : 0;
            if (isMoreLikely && sender.getCredit() > 0 && fruitlessRounds < FRUITLESS_ROUNDS_MAX) {
                deliver();
            } else if (!awaitsPages(retry)) {
                drained();
            }
        }
    }

    private boolean awaitsPages(Runnable retry) {
        return pull != null && sender.getCredit() > 0 && !getBrokerConsumer().isBrowseOnly() && pull.retryIfMore(retry);
    }

    private void drained() {
        isDraining = false;
        // Flush first, or Proton would write the drain response ahead of transfers that do not fit into its buffer.
        connection.instantFlush();
        sender.drained();
        connection.instantFlush();
        super.onFlow(sender.getCredit(), false);
    }

    /**
     * Records that the queue has more messages. The queue calls this for each available message, so a round is the last
     * one only if this was not called.
     */
    @Override
    public boolean hasCredits() {
        isMoreLikely = true;
        return super.hasCredits();
    }
}
