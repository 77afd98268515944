/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A fault in which a client sends more than the limits allow without committing: first in one transaction, and then in
 * many.
 */
final class TransactionLeakFault implements Fault {
    private static final String QUEUE = "leak-transactions";

    /** Even a paged message is charged more than this against the limit for all open transactions. */
    private static final int LIMIT_BYTES_PER_MESSAGE = 400;

    private static final String LIMIT = "quorummq_limit_max{limit=\"broker-transaction-bytes-max\"";

    /** With this many transactions, each one is below the limit for a single transaction. */
    private static final int MANY = 32;

    private static final int RECEIVED_PER_COMMIT = 500;
    private static final Duration MISSING_AFTER = Duration.ofMinutes(2);
    private static final Duration EMPTY_AFTER = Duration.ofSeconds(2);

    @Override
    public String name() {
        return "leak-transactions";
    }

    @Override
    public String description() {
        return "a client sends in transactions that it leaves open until a limit stops it";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        try (var admin = new QueueAdmin(context)) {
            admin.perform("create " + QUEUE, cmq -> cmq.createQueue(QUEUE, Map.of()));
            overfill(context, admin, "one core transaction", List.of(JmsProtocol.CORE));
            overfill(context, admin, "one AMQP transaction", List.of(JmsProtocol.AMQP));
            overfill(
                    context,
                    admin,
                    MANY + " transactions",
                    IntStream.range(0, MANY).mapToObj(JmsProtocol::alternating).toList());
            admin.deleteAll(List.of(QUEUE));
        }
        new GatewayCheck(context).requireAllServe();
    }

    /**
     * Sends more than the limits allow and verifies the result.
     *
     * @param protocols one transaction is opened over each element
     */
    private static void overfill(FaultContext context, QueueAdmin admin, String what, List<JmsProtocol> protocols)
            throws Exception {
        context.markDisruption();
        LeaderClients.run(context, (leader, isAfterFailover) -> {
            admin.perform("clear " + QUEUE, cmq -> cmq.clearQueue(QUEUE));
            var messages = (long) leader.metrics().ofShard(0).sum(LIMIT) / LIMIT_BYTES_PER_MESSAGE;
            long committed;
            try (var transactions = new OpenTransactions(context, QUEUE)) {
                for (var protocol : protocols) {
                    transactions.add(protocol, messages / protocols.size());
                }
                var heap = LiveHeap.of(leader);
                new LeakCheck(context).requireService();
                committed = transactions.commitAll();
                if (transactions.rejected() == 0) {
                    throw new FaultFailure(
                            ("no limit rejected %d messages in %s, although their uncommitted size should have "
                                            + "exceeded a transaction limit")
                                    .formatted(messages, what));
                }
                context.note("%s: %d rejected by %s; live heap of the leader: %d MB"
                        .formatted(what, transactions.rejected(), transactions.limits(), heap.megabytes()));
            }
            try (var next = new OpenTransactions(context, QUEUE)) {
                next.add(protocols.get(0), messages / MANY);
                committed += next.commitAll();
                if (next.rejected() > 0) {
                    throw new FaultFailure("transactions that have ended still count against " + next.limits());
                }
            }
            requireCount(context, admin, committed);
            // The earlier rounds leave their messages for the next round to clear.
            if (protocols.size() == MANY) {
                var received = drain(context, committed);
                if (received != committed) {
                    throw new FaultFailure("queue %s delivered %d messages, but %d were committed"
                            .formatted(QUEUE, received, committed));
                }
            }
        });
    }

    /**
     * Fails unless the queue reports the committed number of messages. The failure also states how many messages the
     * queue delivers, which distinguishes a wrong count from lost messages.
     */
    private static void requireCount(FaultContext context, QueueAdmin admin, long committed) throws Exception {
        try {
            admin.await("the count is wrong", _ -> admin.messagesIn(QUEUE) == committed);
        } catch (FaultFailure wrongCount) {
            var reported = admin.messagesIn(QUEUE);
            throw new FaultFailure("queue %s reported %d messages and delivered %d, but %d were committed"
                    .formatted(QUEUE, reported, drain(context, committed), committed));
        }
    }

    /** Receives until the queue is empty and returns the number of messages. Waits longer while expected ones are missing. */
    private static long drain(FaultContext context, long expected) throws JMSException {
        try (var connections = new HeldConnections(context)) {
            var session = connections.open(JmsProtocol.CORE).createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(QUEUE));
            var received = 0L;
            while (consumer.receive((received < expected ? MISSING_AFTER : EMPTY_AFTER).toMillis()) != null) {
                if (++received % RECEIVED_PER_COMMIT == 0) {
                    session.commit();
                }
            }
            session.commit();
            return received;
        }
    }
}
