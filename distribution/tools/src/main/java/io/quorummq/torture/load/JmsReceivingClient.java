/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.jms.CmqTags;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives by JMS in transactions, because a commit is the one acknowledgement of a consumer that every client waits for. */
final class JmsReceivingClient implements ReceivingClient {
    private static final long WAIT_MILLIS = 1000;
    private static final long NEXT_WAIT_MILLIS = 20;

    private final JmsLink link;
    private final Source source;
    private final int batch;
    private @Nullable Session session;
    private @Nullable MessageConsumer consumer;

    /** @param batch how many messages a transaction takes at most */
    JmsReceivingClient(JmsLink link, Source source, int batch) {
        this.link = link;
        this.source = source;
        this.batch = batch;
    }

    @Override
    public List<Received> receive() throws JMSException {
        var received = new ArrayList<Received>();
        try {
            var consuming = consumer();
            var message = consuming.receive(WAIT_MILLIS);
            while (message != null) {
                received.add(Received.of(message.getBody(String.class)));
                message = received.size() < batch ? consuming.receive(NEXT_WAIT_MILLIS) : null;
            }
            return received;
        } catch (JMSException | RuntimeException e) {
            if (!received.isEmpty() && session != null) {
                link.rollBackAfter(e, session); // what came before the failure is not dealt with
            }
            throw link.noted(e);
        }
    }

    /** Makes the consumer now: from then on a durable subscription gets messages. */
    void subscribe() throws JMSException {
        var unused = consumer();
    }

    private MessageConsumer consumer() throws JMSException {
        var made = consumer;
        if (made == null) {
            var consuming = link.session(Session.SESSION_TRANSACTED);
            made = source.consumer(consuming);
            session = consuming;
            consumer = made;
        }
        return made;
    }

    /**
     * After a commit that failed there is no rollback: it has rolled back already. But the session is of no use any more:
     * Qpid JMS has given back what it had fetched ahead, and would still hand it out.
     */
    @Override
    public List<Received> delete(List<Received> received) throws JMSException {
        var committing = connected();
        try {
            link.commit(committing);
            return List.of();
        } catch (JMSException | RuntimeException e) {
            forgetSession();
            closeAfter(e, committing);
            throw link.noted(e);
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
     * Returns when it was given back; after an exception the connection is of no use any more. The session is not used again: if the
     * connection was lost in the transaction, Qpid JMS has forgotten what it had fetched ahead, and keeps it until the session ends.
     */
    void giveBack() throws JMSException {
        link.noting(() -> link.rollBack(connected()));
        var undone = connected();
        forgetSession();
        try {
            undone.close();
        } catch (JMSException | RuntimeException e) {
            // it ended with its connection
        }
    }

    private Session connected() throws JMSException {
        if (session == null) {
            throw new IllegalStateException("nothing was received, or the connection has been lost since then");
        }
        return session;
    }

    @Override
    public void recover() {
        if (link.endIfUseless()) {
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

    /** What is received from. */
    interface Source {
        MessageConsumer consumer(Session session) throws JMSException;

        static Source queue(String name) {
            return session -> session.createConsumer(session.createQueue(name));
        }

        /** A durable subscription that is not bound to a connection. */
        static Source subscription(Subscription subscription) {
            var tag = subscription.tag();
            var selector = tag.isEmpty() ? null : CmqTags.selector(tag);
            return session -> session.createSharedDurableConsumer(
                    session.createTopic(Topic.NAME), subscription.place(), selector);
        }
    }
}
