/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** The connection of a {@link MessageMover}, and its kind of transactions. */
interface MoverTransactions extends AutoCloseable {
    /** Returns the session in which the transactions run, connecting first if necessary. */
    Session session() throws JMSException;

    void begin() throws JMSException, XAException;

    void commit() throws JMSException, XAException;

    void rollBack() throws JMSException, XAException;

    /** Ends the transaction that a failure has interrupted, unless the broker does so by itself. */
    void resolve() throws JMSException, XAException;

    /** Closes the connection. The next call opens a new one. */
    @Override
    void close();

    /** The local transactions of a JMS session. */
    final class Local implements MoverTransactions {
        private final LoadJmsConnection link;
        private @Nullable Session session;

        Local(LoadJmsConnection link) {
            this.link = link;
        }

        @Override
        public Session session() throws JMSException {
            var made = session;
            if (made == null) {
                made = link.session(Session.SESSION_TRANSACTED);
                session = made;
            }
            return made;
        }

        @Override
        public void begin() {}

        @Override
        public void commit() throws JMSException {
            session().commit();
        }

        @Override
        public void rollBack() throws JMSException {
            session().rollback();
        }

        @Override
        public void resolve() {}

        @Override
        public void close() {
            session = null;
            link.close();
        }
    }

    /** XA transactions, of which this class is the transaction manager. Each is prepared, also before a rollback. */
    final class TwoPhase implements MoverTransactions {
        private final String name;
        private final LoadXaConnection link;
        private int number;
        private boolean isOpen;
        private boolean isCommitDecided;

        TwoPhase(String name, LoadXaConnection link) {
            this.name = name;
            this.link = link;
        }

        @Override
        public Session session() throws JMSException {
            return link.session();
        }

        @Override
        public void begin() throws JMSException, XAException {
            number++;
            isOpen = true;
            isCommitDecided = false;
            resource().start(branch(), XAResource.TMNOFLAGS);
        }

        @Override
        public void commit() throws JMSException, XAException {
            prepare();
            isCommitDecided = true;
            complete();
        }

        @Override
        public void rollBack() throws JMSException, XAException {
            prepare();
            complete();
        }

        private void prepare() throws JMSException, XAException {
            resource().end(branch(), XAResource.TMSUCCESS);
            resource().prepare(branch());
        }

        private void complete() throws JMSException, XAException {
            if (isCommitDecided) {
                resource().commit(branch(), false);
            } else {
                resource().rollback(branch());
            }
            isOpen = false;
        }

        @Override
        public void resolve() throws JMSException, XAException {
            try {
                if (isOpen) {
                    complete();
                }
            } catch (XAException e) {
                if (e.errorCode != XAException.XAER_NOTA) {
                    throw e;
                }
                isOpen = false;
            }
        }

        private XAResource resource() throws JMSException {
            return link.session().getXAResource();
        }

        private BranchId branch() {
            return new BranchId(name + "-t" + number);
        }

        @Override
        public void close() {
            link.disconnect();
        }
    }
}
