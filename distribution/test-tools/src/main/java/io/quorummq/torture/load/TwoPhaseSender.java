/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.SendDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * A worker of the fault-injection test that sends in branches of distributed transactions
 * and acts as their transaction manager. After a missing response, it queries the in-doubt branches or repeats the
 * request, until it knows the outcome of each branch.
 */
final class TwoPhaseSender implements LoadWorkerGroup.WorkerTask {
    private static final int ALL = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;
    private static final int MESSAGES_MAX = 4;
    private static final int ROLLED_BACK_PERCENT = 20;
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String producer;
    private final HedgedCaller<LoadXaConnection> connections;
    private final String queue;
    private final int bodyLength;
    private final SendPacer pace;
    private final LoadWorkerGroup workers;
    private final LoadRecorders witness;
    private final RandomGenerator random;
    private final TemporaryClientGroup guests;
    private int sequence;

    /**
     * Creates the worker.
     *
     * @param guests counts the retried requests
     */
    TwoPhaseSender(
            String producer,
            List<LoadXaConnection> connections,
            String queue,
            int bodyLength,
            SendPacer pace,
            LoadWorkerGroup workers,
            LoadRecorders witness,
            RandomGenerator random,
            TemporaryClientGroup guests) {
        this.producer = producer;
        this.connections = new HedgedCaller<>(connections, LoadXaConnection::disconnect, LoadXaConnection::close);
        this.queue = queue;
        this.bodyLength = bodyLength;
        this.pace = pace;
        this.workers = workers;
        this.witness = witness;
        this.random = random;
        this.guests = guests;
    }

    @Override
    public void run() throws InterruptedException {
        try (connections) {
            var count = random.nextInt(1, MESSAGES_MAX + 1);
            var isServed = false;
            while (workers.pause(pace.reserve(count))) {
                branch(count);
                if (!isServed && connections.areConnected()) {
                    isServed = true;
                    guests.served();
                }
                count = random.nextInt(1, MESSAGES_MAX + 1);
            }
            rollBackTheRest();
        }
    }

    /**
     * Rolls back this producer's remaining in-doubt branches, because an abandoned prepare may have reached the broker
     * after its rollback.
     */
    private void rollBackTheRest() throws InterruptedException {
        for (var isDone = false; !isDone && !Thread.currentThread().isInterrupted(); ) {
            try {
                isDone = connections.call(link -> {
                    var branch = link.session().getXAResource();
                    for (var xid : branch.recover(ALL)) {
                        if (BranchId.nameOf(xid).startsWith(producer)) {
                            branch.rollback(xid);
                        }
                    }
                    return true;
                });
            } catch (Exception e) {
                failed(e);
            }
        }
    }

    private void branch(int count) throws InterruptedException {
        var name = producer + "-t" + sequence;
        var names = new ArrayList<String>();
        for (var i = 0; i < count; i++) {
            var sent = SendDescriptor.plain(producer, sequence++)
                    .inTransaction(name)
                    .withoutAutomaticResend();
            witness.history().sending(sent);
            names.add(sent.name());
        }
        var xid = new BranchId(name);
        if (sendAndPrepare(xid, names) && random.nextInt(100) >= ROLLED_BACK_PERCENT) {
            witness.history().committing(name);
            if (completeBranch(xid, branch -> branch.commit(xid, false))) {
                names.forEach(witness.history()::acknowledged);
            } else {
                names.forEach(witness.history()::failed);
            }
        } else {
            names.forEach(witness.history()::rolledBack);
            completeBranch(xid, branch -> branch.rollback(xid));
        }
    }

    private boolean sendAndPrepare(BranchId xid, List<String> names) throws InterruptedException {
        try {
            return connections.call(link -> {
                var session = link.session();
                var branch = session.getXAResource();
                branch.start(xid, XAResource.TMNOFLAGS);
                try (var messages = session.createProducer(session.createQueue(queue))) {
                    for (var name : names) {
                        messages.send(session.createTextMessage(ChecksummedBody.of(name, bodyLength)));
                    }
                }
                branch.end(xid, XAResource.TMSUCCESS);
                return branch.prepare(xid) == XAResource.XA_OK;
            });
        } catch (Exception e) {
            failed(e);
            return false;
        }
    }

    /**
     * Retries a commit or rollback until the outcome is known, even while the load is stopping, because a branch that
     * is left prepared holds its messages forever.
     */
    private boolean completeBranch(BranchId xid, BranchCompletion end) throws InterruptedException {
        for (var isRepeated = false; !Thread.currentThread().isInterrupted(); isRepeated = true) {
            if (isRepeated) {
                guests.repeated();
            }
            var asksFirst = isRepeated && random.nextBoolean();
            try {
                return connections.call(link -> {
                    var branch = link.session().getXAResource();
                    if (!asksFirst || Stream.of(branch.recover(ALL)).anyMatch(xid::isSameAs)) {
                        end.of(branch);
                    }
                    return true;
                });
            } catch (XAException e) {
                if (e.errorCode == XAException.XAER_NOTA) {
                    return true;
                }
                failed(e);
            } catch (Exception e) {
                failed(e);
            }
        }
        return false;
    }

    private void failed(Exception failure) throws InterruptedException {
        witness.failed(producer + " branch", failure);
        workers.pause(PAUSE_AFTER_FAILURE_NANOS);
    }

    private interface BranchCompletion {
        void of(XAResource branch) throws XAException;
    }
}
