/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The connection of one JMS client, which is left to find the next leader by itself. A new one is made only when the old one
 * says that it is closed, or when it cannot be told what its transaction came to.
 */
final class JmsLink implements AutoCloseable {
    private final ConnectionFactory factory;
    private final Credential credential;
    private final Interruptions interruptions;
    private final AtomicInteger losses = new AtomicInteger();
    private @Nullable Connection connection;
    private boolean isUseless;

    /** Connects when it is first used. */
    JmsLink(ConnectionFactory factory, Credential credential, Interruptions interruptions) {
        this.factory = factory;
        this.credential = credential;
        this.interruptions = new Interruptions(() -> {
            losses.incrementAndGet();
            interruptions.interrupted().run();
        });
    }

    /** A session of the connection, which is made if there is none. */
    Session session(int mode) throws JMSException {
        var made = connection;
        if (made == null) {
            made = factory.createConnection(credential.secretId(), credential.secretKey());
            connection = made;
            interruptions.listenTo(made);
            made.start();
        }
        return made.createSession(mode);
    }

    /**
     * Commits what was sent and received in the session's transaction. The library of ActiveMQ Classic drops an acknowledgement while it
     * looks for the next node, and then has that one commit without it: what such a commit has deleted is not known.
     */
    void commit(Session session) throws JMSException {
        var before = losses.get();
        session.commit();
        if (losses.get() != before && ClassicClient.isOneOf(session)) {
            throw new JMSException("the connection was lost during the commit, which may have omitted acknowledgments");
        }
    }

    /**
     * Undoes what was sent and received in the session's transaction. If that fails the connection is given up, as what
     * comes next might be committed along with it.
     */
    void rollBack(Session session) throws JMSException {
        try {
            session.rollback();
        } catch (JMSException | RuntimeException e) {
            isUseless = true;
            throw e;
        }
    }

    /** As above, for a transaction that this failure has interrupted; what the rollback throws is added to it. */
    void rollBackAfter(Exception failure, Session session) {
        try {
            rollBack(session);
        } catch (JMSException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Calls the library; whatever that throws is {@link #noted}. */
    void noting(Calls calls) throws JMSException {
        try {
            calls.make();
        } catch (JMSException | RuntimeException e) {
            throw noted(e);
        }
    }

    /**
     * Notes a failure; gives it back, to be thrown. Artemis' client lets unchecked exceptions through while it fails over, after
     * which nobody knows what is in the transaction.
     */
    JMSException noted(Exception failure) {
        if (failure instanceof JMSException told) {
            isUseless = isUseless || told instanceof IllegalStateException;
            return told;
        }
        isUseless = true;
        return new JMSException(failure.getMessage(), null, failure);
    }

    /** Ends the connection if it is of no use any more; true if it was, and all that was made of it is useless, too. */
    boolean endIfUseless() {
        if (isUseless) {
            close();
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        var old = connection;
        connection = null;
        isUseless = false;
        if (old != null) {
            try {
                old.close();
            } catch (JMSException | RuntimeException e) {
                // the connection is gone, which is what was wanted
            }
        }
    }

    /** Of a JMS library. */
    interface Calls {
        void make() throws JMSException;
    }
}
