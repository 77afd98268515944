/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.message.DeliveryFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompSession;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/** Handles ACK and NACK frames. Artemis treats a NACK as an ACK, and performs both at once even if they belong to a transaction. */
final class StompAckHandler {
    private static final int ID_CHARACTERS_MAX = 64;

    private final StompConnection connection;
    private final StompSession session;
    private final ResourceLimitEngine limits;

    /** The frame size of each unsettled message, keyed by consumer ID and message ID. Artemis adds the entries. */
    private final Map<Pair<Long, Long>, Integer> unsettled;

    @SuppressWarnings("unchecked") // The cast matches Artemis' declaration.
    StompAckHandler(StompConnection connection, StompSession session, ResourceLimitEngine limits) {
        this.connection = connection;
        this.session = session;
        this.limits = limits;
        this.unsettled = (Map<Pair<Long, Long>, Integer>) ArtemisFields.STOMP_UNACKNOWLEDGED.get(session);
    }

    /** Returns the ID with which a client acknowledges the message. */
    static String idOf(ServerConsumer consumer, Message message) {
        return consumer.getID() + "," + message.getMessageID();
    }

    /**
     * Settles the message that the frame names. In {@code client} mode, also settles the earlier messages of its
     * subscription.
     */
    void settle(StompFrame request, @Nullable Transaction tx) throws Exception {
        var header =
                StompMessageFrameFactory.hasAckHeader(connection) ? Stomp.Headers.Ack.ID : Stomp.Headers.Ack.MESSAGE_ID;
        var id = Objects.requireNonNullElse(request.getHeader(header), "");
        var key = parse(id);
        var consumer = session.getCoreSession().locateConsumer(key.getA());
        var subscription = StompSubscriptions.of(session).get(key.getA());
        if (consumer == null || subscription == null || !unsettled.containsKey(key)) {
            throw new ActiveMQStompException(
                    connection,
                    "No unacknowledged message of this connection has the " + header + " '"
                            + LineSanitizer.of(id, ID_CHARACTERS_MAX) + "'");
        }
        var named = request.getHeader(Stomp.Headers.Ack.SUBSCRIPTION);
        if (named != null && "1.1".equals(connection.getVersion()) && !named.equals(subscription.getID())) {
            throw new ActiveMQStompException(
                    connection,
                    "Message '" + LineSanitizer.of(id, ID_CHARACTERS_MAX) + "' was not sent to the subscription '"
                            + LineSanitizer.of(named, ID_CHARACTERS_MAX) + "'");
        }
        long messageId = key.getB();
        var isIndividual = subscription.getAck().equals(Stomp.Headers.Subscribe.AckModeValues.CLIENT_INDIVIDUAL);
        Predicate<MessageReference> isNamed = ref -> ref.getMessageID() == messageId;
        var refs = consumer.scanDeliveringReferences(true, ref -> !isIndividual || isNamed.test(ref), isNamed::test);

        var credit = 0L;
        var received = new ArrayList<MessageReference>();
        var returned = new ArrayList<MessageReference>();
        for (var ref : refs) {
            // A message has no entry if Artemis failed to send it.
            var bytes = unsettled.remove(new Pair<>(consumer.getID(), ref.getMessageID()));
            credit += bytes == null ? 0 : bytes;
            (bytes != null && request.getCommand().equals(Stomp.Commands.ACK) ? received : returned).add(ref);
        }
        acknowledge(consumer, received, tx);
        release(consumer, returned, tx);
        if (subscription.getConsumerWindowSize() != -1 && credit > 0) {
            consumer.receiveCredits((int) Math.min(credit, Integer.MAX_VALUE));
        }
    }

    private static Pair<Long, Long> parse(String id) {
        var separator = id.indexOf(StompSession.MESSAGE_ID_SEPARATOR);
        try {
            return new Pair<>(
                    Long.parseLong(id.substring(0, Math.max(0, separator))),
                    Long.parseLong(id.substring(separator + 1)));
        } catch (NumberFormatException e) {
            return new Pair<>(-1L, -1L);
        }
    }

    private void acknowledge(ServerConsumer consumer, List<MessageReference> refs, @Nullable Transaction tx)
            throws Exception {
        if (refs.isEmpty()) {
            return;
        }
        if (tx != null) {
            limits.transactions().track(tx, limits.of(connection)).perform(() -> acknowledgeIn(tx, consumer, refs));
            return;
        }
        var own = newTransaction();
        try {
            acknowledgeIn(own, consumer, refs).commit();
        } catch (Exception e) {
            own.tryRollback();
            throw e;
        }
    }

    private static Transaction acknowledgeIn(Transaction tx, ServerConsumer consumer, List<MessageReference> refs)
            throws Exception {
        for (var ref : refs) {
            consumer.metricsAcknowledge(ref, tx);
            ref.acknowledge(tx, consumer);
        }
        return tx;
    }

    /** Returns the messages to their queue as a rollback does, at once or when the client's transaction ends. */
    private void release(ServerConsumer consumer, List<MessageReference> refs, @Nullable Transaction tx) {
        if (refs.isEmpty()) {
            return;
        }
        var cancellation = newTransaction();
        for (var ref : refs) {
            consumer.metricsAcknowledge(ref, null);
            new FailureReport(DeliveryFailure.Kind.FAILED, null).attachTo(ref);
            ref.getQueue().cancel(cancellation, ref);
        }
        if (tx == null) {
            cancellation.tryRollback();
            return;
        }
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction ended) {
                cancellation.tryRollback();
            }

            @Override
            public void afterRollback(Transaction ended) {
                cancellation.tryRollback();
            }
        });
    }

    private Transaction newTransaction() {
        return new TransactionImpl(connection.getManager().getServer().getStorageManager());
    }

    /** Drops the entries of ended subscriptions, which Artemis would keep until the connection closes. */
    void forgetUnsubscribed() {
        var subscriptions = StompSubscriptions.of(session);
        unsettled.keySet().removeIf(key -> !subscriptions.containsKey(key.getA()));
    }
}
