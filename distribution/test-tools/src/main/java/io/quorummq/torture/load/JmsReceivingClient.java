/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.tenant.TenantName;
import io.quorummq.jms.CmqTags;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages of the fault-injection test over JMS in transactions, because a
 * commit is the only consumer acknowledgment that every client library waits for.
 */
final class JmsReceivingClient implements ReceivingClient {
    private static final long WAIT_MILLIS = 1000;
    private static final long NEXT_WAIT_MILLIS = 20;

    private final LoadJmsConnection link;
    private final ConsumerSource source;
    private final int batch;
    private @Nullable Session session;
    private @Nullable MessageConsumer consumer;

    /**
     * Creates a client.
     *
     * @param batch the maximum number of messages per transaction
     */
    JmsReceivingClient(LoadJmsConnection link, ConsumerSource source, int batch) {
        this.link = link;
        this.source = source;
        this.batch = batch;
    }

    @Override
    public List<ReceivedLoadMessage> receive() throws JMSException {
        var received = new ArrayList<ReceivedLoadMessage>();
        try {
            var consuming = consumer();
            var message = consuming.receive(WAIT_MILLIS);
            while (message != null) {
                received.add(ReceivedLoadMessage.of(message.getBody(String.class)));
                message = received.size() < batch ? consuming.receive(NEXT_WAIT_MILLIS) : null;
            }
            return received;
        } catch (JMSException | RuntimeException e) {
            if (!received.isEmpty() && session != null) {
                link.rollBackAfter(e, session); // The messages received before the failure are not processed.
            }
            throw link.recordFailure(e);
        }
    }

    /** Creates the consumer now, so that a durable subscription starts to collect messages. */
    void subscribe() throws JMSException {
        var _ = consumer();
    }

    private MessageConsumer consumer() throws JMSException {
        var made = consumer;
        if (made == null) {
            var consuming = link.session(Session.SESSION_TRANSACTED);
            try {
                made = source.consumer(consuming);
            } catch (JMSException | RuntimeException e) {
                // The connection survives while the queue's shard is unavailable, so each attempt would leave a
                // session.
                closeAfter(e, consuming);
                throw e;
            }
            session = consuming;
            consumer = made;
        }
        return made;
    }

    /**
     * Commits the transaction. A failed commit has already rolled back, so no rollback follows. However, the session is
     * discarded, because Qpid JMS has released its prefetched messages but would still deliver them.
     */
    @Override
    public List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) throws JMSException {
        var committing = connected();
        try {
            link.commit(committing);
            return List.of();
        } catch (JMSException | RuntimeException e) {
            forgetSession();
            closeAfter(e, committing);
            throw link.recordFailure(e);
        }
    }

    private static void closeAfter(Exception failure, Session session) {
        try {
            session.close();
        } catch (JMSException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /**
     * Rolls back the received messages. After an exception, the connection is unusable. The session is never reused: if
     * the connection was lost during the transaction, Qpid JMS has lost track of its prefetched messages and holds them
     * until the session is closed.
     */
    void rollBackReceived() throws JMSException {
        link.callRecordingFailure(() -> link.rollBack(connected()));
        var undone = connected();
        forgetSession();
        try {
            undone.close();
        } catch (JMSException | RuntimeException e) {
            // The session was closed along with its connection.
        }
    }

    private Session connected() throws JMSException {
        if (session == null) {
            throw new IllegalStateException(
                    "this JMS consumer cannot commit or roll back: nothing was received, or the connection "
                            + "has been lost since then");
        }
        return session;
    }

    @Override
    public void recover() {
        if (link.closeIfUnusable()) {
            forgetSession();
        }
    }

    @Override
    public void close() {
        forgetSession();
        link.close();
    }

    private void forgetSession() {
        session = null;
        consumer = null;
    }

    /** Creates the consumer for the queue or subscription to receive from. */
    interface ConsumerSource {
        MessageConsumer consumer(Session session) throws JMSException;

        static ConsumerSource queue(String name) {
            return session -> session.createConsumer(session.createQueue(name));
        }

        /** Returns a source for a shared durable subscription, which is not tied to a connection. */
        static ConsumerSource subscription(TenantName tenant, LoadSubscription subscription) {
            var tag = subscription.tag();
            var selector = tag.isEmpty() ? null : CmqTags.selector(tag);
            return session -> session.createSharedDurableConsumer(
                    session.createTopic(tenant.addressOf(LoadTopic.NAME)), subscription.targetName(), selector);
        }
    }
}
