/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;

/**
 * A worker of the fault-injection test that moves messages from two queues to a third in
 * transactions. It records nothing in the history. A transaction that commits on only some shards therefore shows up as a
 * lost or a duplicated message, even if the mover has not learned its outcome.
 */
final class MessageMover implements LoadWorkerGroup.WorkerTask {
    private static final int MESSAGES_PER_QUEUE_MAX = 5;
    private static final int TRANSACTIONS_PER_ROLLBACK = 7;
    private static final long WAIT_MILLIS = 100;
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final MoverTransactions transactions;
    private final Lock lock;
    private final TenantName tenant;
    private final LoadWorkerGroup workers;
    private final LoadRecorders witness;
    private final AtomicLong moved = new AtomicLong();
    private @Nullable Route route;
    private int ended;

    /** Creates a mover that holds the lock from the beginning of each transaction until it has ended. */
    MessageMover(
            String name,
            MoverTransactions transactions,
            Lock lock,
            TenantName tenant,
            LoadWorkerGroup workers,
            LoadRecorders witness) {
        this.name = name;
        this.transactions = transactions;
        this.lock = lock;
        this.tenant = tenant;
        this.workers = workers;
        this.witness = witness;
    }

    /** Returns the number of messages whose move was confirmed. */
    long moved() {
        return moved.get();
    }

    @Override
    public void run() throws InterruptedException {
        try (transactions) {
            while (!workers.isStopped()) {
                lock.lockInterruptibly();
                try {
                    moveSome();
                } catch (JMSException | XAException | RuntimeException e) {
                    recoverFrom(e);
                } finally {
                    lock.unlock();
                }
            }
        }
    }

    private void moveSome() throws JMSException, XAException {
        var open = route();
        transactions.begin();
        var count = 0;
        while (count == 0 && !workers.isStopped()) {
            for (var source : open.sources()) {
                count += open.moveFrom(source);
            }
        }
        if (++ended % TRANSACTIONS_PER_ROLLBACK == 0) {
            transactions.rollBack();
            // Qpid JMS loses track of its prefetched messages if it has failed over during the transaction.
            disconnect();
        } else {
            transactions.commit();
            moved.addAndGet(count);
        }
    }

    private Route route() throws JMSException {
        var open = route;
        if (open == null) {
            var session = transactions.session();
            open = new Route(
                    session,
                    List.of(
                            session.createConsumer(session.createQueue(tenant.addressOf(LoadQueues.SHARED))),
                            session.createConsumer(session.createQueue(tenant.addressOf(LoadQueues.LATER)))),
                    session.createProducer(session.createQueue(tenant.addressOf(LoadQueues.LEASED))));
            route = open;
        }
        return open;
    }

    /** Continues while the load is stopping, because a branch that is left prepared holds its messages forever. */
    private void recoverFrom(Exception failure) throws InterruptedException {
        var last = failure;
        while (true) {
            witness.failed(name, last);
            disconnect();
            workers.pause(PAUSE_AFTER_FAILURE_NANOS);
            try {
                transactions.resolve();
                return;
            } catch (JMSException | XAException | RuntimeException e) {
                last = e;
            }
        }
    }

    private void disconnect() {
        route = null;
        transactions.close();
    }

    private record Route(Session session, List<MessageConsumer> sources, MessageProducer target) {
        /** Sends only the bodies, because a duplicate detection ID would hide a second move. */
        int moveFrom(MessageConsumer source) throws JMSException {
            var count = 0;
            while (count < MESSAGES_PER_QUEUE_MAX) {
                var message = source.receive(WAIT_MILLIS);
                if (message == null) {
                    break;
                }
                target.send(session.createTextMessage(message.getBody(String.class)));
                count++;
            }
            return count;
        }
    }
}
