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
 * The connection of one JMS client of the fault-injection test, which is left to fail over
 * to the new leader on its own. A new connection is opened only if the old one reports that it is closed, or if the
 * state of its transaction is unknown.
 */
final class LoadJmsConnection implements AutoCloseable {
    private final ConnectionFactory factory;
    private final Credential credential;
    private final ConnectionLossDetector interruptions;
    private final AtomicInteger losses = new AtomicInteger();
    private @Nullable Connection connection;
    private boolean isUseless;

    /** Creates an instance that connects on first use. */
    LoadJmsConnection(ConnectionFactory factory, Credential credential, ConnectionLossDetector interruptions) {
        this.factory = factory;
        this.credential = credential;
        this.interruptions = new ConnectionLossDetector(() -> {
            losses.incrementAndGet();
            interruptions.interrupted().run();
        });
    }

    /** Creates a session, connecting first if necessary. */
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
     * Commits the session's transaction. The ActiveMQ Classic library drops acknowledgments while it is failing over
     * and then commits on the new node without them, so it is unknown which messages such a commit has deleted.
     */
    void commit(Session session) throws JMSException {
        var before = losses.get();
        session.commit();
        if (losses.get() != before && ClassicClient.isClassicObject(session)) {
            throw new JMSException("the connection was lost during the commit, which may have omitted acknowledgments");
        }
    }

    /**
     * Rolls back the session's transaction. If that fails, the connection is discarded, because the transaction's work
     * might otherwise be committed with the next one.
     */
    void rollBack(Session session) throws JMSException {
        try {
            session.rollback();
        } catch (JMSException | RuntimeException e) {
            isUseless = true;
            throw e;
        }
    }

    /**
     * Rolls back a transaction that the given failure has interrupted. Any exception from the rollback is added to that
     * failure as suppressed.
     */
    void rollBackAfter(Exception failure, Session session) {
        try {
            rollBack(session);
        } catch (JMSException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Runs calls to the JMS library and passes any exception to {@link #recordFailure}. */
    void callRecordingFailure(JmsCalls calls) throws JMSException {
        try {
            calls.make();
        } catch (JMSException | RuntimeException e) {
            throw recordFailure(e);
        }
    }

    /**
     * Records a failure and returns the exception to throw. The Artemis client can throw unchecked exceptions during
     * failover, after which the contents of the transaction are unknown.
     */
    JMSException recordFailure(Exception failure) {
        if (failure instanceof JMSException told) {
            isUseless = isUseless || told instanceof IllegalStateException;
            return told;
        }
        isUseless = true;
        return new JMSException(failure.getMessage(), null, failure);
    }

    /**
     * Closes the connection if it is no longer usable. Returns true if so, in which case all objects created from it
     * are unusable too.
     */
    boolean closeIfUnusable() {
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
                // The connection is already gone, so there is nothing left to close.
            }
        }
    }

    /** One or more calls to a JMS library. */
    interface JmsCalls {
        void make() throws JMSException;
    }
}
