/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Holds transactions open during the fault-injection test, on one queue, each on its own
 * connection, to test the transaction size limits. Rejections that name such a limit are counted, and other errors are
 * rethrown.
 */
final class OpenTransactions implements AutoCloseable {
    private static final int BODY_BYTES = 1000;
    private static final Set<String> LIMITS = Set.of("transaction-bytes-max", "broker-transaction-bytes-max");

    private final HeldConnections connections;
    private final String queue;
    private final List<Transaction> open = new ArrayList<>();
    private final ReportedLimits limits = new ReportedLimits();
    private int rejected;

    OpenTransactions(FaultContext context, String queue) {
        this.connections = new HeldConnections(context);
        this.queue = queue;
    }

    /** Begins a transaction and sends the given number of messages in it, unless it is rejected first. */
    void add(JmsProtocol protocol, long messages) throws JMSException {
        var session = connections.open(protocol).createSession(Session.SESSION_TRANSACTED);
        var producer = session.createProducer(session.createQueue(queue));
        var body = new byte[BODY_BYTES];
        try {
            for (var i = 0L; i < messages; i++) {
                var message = session.createBytesMessage();
                message.writeBytes(body);
                producer.send(message);
            }
            open.add(new Transaction(session, messages));
        } catch (JMSException e) {
            countRejection(e);
        }
    }

    /**
     * Commits all open transactions and returns the number of committed messages. A client may learn only at this point
     * that a send was rejected.
     */
    long commitAll() throws JMSException {
        var committed = 0L;
        for (var transaction : open) {
            try {
                transaction.session().commit();
                committed += transaction.messages();
            } catch (JMSException e) {
                countRejection(e);
            }
        }
        open.clear();
        return committed;
    }

    private void countRejection(JMSException error) throws JMSException {
        if (!limits.record(error, LIMITS)) {
            throw error;
        }
        rejected++;
    }

    int rejected() {
        return rejected;
    }

    ReportedLimits limits() {
        return limits;
    }

    @Override
    public void close() {
        connections.close();
    }

    private record Transaction(Session session, long messages) {}
}
