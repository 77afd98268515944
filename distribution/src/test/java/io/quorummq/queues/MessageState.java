/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.Duration;

/** The state of a queue's messages at the time when an action is performed on the queue. */
enum MessageState {
    WAITING,
    /** Prefetched by a JMS consumer whose application has not seen any of them. */
    FETCHED_AHEAD {
        @Override
        HeldMessages hold(MatrixClients clients, MatrixCase cell) throws JMSException {
            var session = cell.origin().jms(clients).isolatedSession(Session.CLIENT_ACKNOWLEDGE);
            session.createConsumer(session.createQueue(cell.queue()));
            await().atMost(PATIENCE)
                    .until(() -> inactiveCount(clients, cell) == cell.sent().size());
            return HeldMessages.UNTIL_THE_NODE_STOPS;
        }

        @Override
        int attemptsMax(int index) {
            // The application may have been about to receive the first message.
            return index == 0 ? 2 : 1;
        }
    },
    /** Received over CMQ and not deleted. */
    LEASED {
        @Override
        HeldMessages hold(MatrixClients clients, MatrixCase cell) {
            await().atMost(PATIENCE).until(() -> {
                clients.cmq()
                        .batchReceiveMessage(cell.queue(), BATCH, Duration.ZERO)
                        .join();
                return inactiveCount(clients, cell) == cell.sent().size();
            });
            return HeldMessages.UNTIL_THE_NODE_STOPS;
        }

        @Override
        int attemptsMax(int index) {
            return 2;
        }
    },
    /** Received in an open JMS transaction. */
    IN_TRANSACTION {
        @Override
        HeldMessages hold(MatrixClients clients, MatrixCase cell) throws JMSException {
            var session = cell.origin().jms(clients).isolatedSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(cell.queue()));
            for (var text : cell.sent()) {
                assertThat(consumer.receive(PATIENCE.toMillis()).getBody(String.class))
                        .isEqualTo(text);
            }
            return HeldMessages.UNTIL_THE_NODE_STOPS;
        }

        @Override
        int attemptsMax(int index) {
            return 2;
        }
    },
    /** Sent in a JMS transaction that is committed after the action. */
    UNCOMMITTED {
        @Override
        HeldMessages sendAndHold(MatrixClients clients, MatrixCase cell) throws JMSException {
            var session = cell.origin().jms(clients).isolatedSession(Session.SESSION_TRANSACTED);
            MatrixClients.send(session, session.createQueue(cell.queue()), Duration.ZERO, this, cell.sent());
            // Wait for the asynchronous sends with a request that follows them. One that arrived after the action would
            // auto-create a deleted queue again.
            session.createTemporaryQueue().delete();
            return () -> {
                try {
                    session.commit();
                    return true;
                } catch (JMSException refused) {
                    return false;
                }
            };
        }
    },
    DELAYED {
        @Override
        Duration delay() {
            return Duration.ofMinutes(30);
        }
    },
    /** Paged to disk, behind one message that the address keeps in memory. */
    PAGED,
    /** Large messages, each with its body in a separate file. */
    LARGE {
        @Override
        String body(String text) {
            return text + " " + "x".repeat(LARGE_BYTES);
        }
    },
    EXPIRING {
        @Override
        Duration timeToLive() {
            return Duration.ofDays(30);
        }
    },
    TEN_DAYS_OLD;

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int BATCH = 16;
    private static final int LARGE_BYTES = 110_000;

    /** The messages that a client holds while an action is performed on their queue. */
    @FunctionalInterface
    interface HeldMessages {
        HeldMessages UNTIL_THE_NODE_STOPS = () -> true;

        /** Ends the hold after the action, and returns whether the client's messages were confirmed as stored. */
        boolean end();
    }

    /** Sends the messages of the case and puts them into this state. */
    HeldMessages sendAndHold(MatrixClients clients, MatrixCase cell) throws JMSException {
        if (cell.origin().usesCmq() && timeToLive().isZero()) {
            for (var text : cell.sent()) {
                clients.cmq().sendMessage(cell.queue(), text, delay()).join();
            }
        } else {
            try (var session = cell.origin().jms(clients).session()) {
                MatrixClients.send(
                        session, session.createQueue(cell.queue()), clients.delay(delay()), this, cell.sent());
            }
        }
        return hold(clients, cell);
    }

    /** Makes a client take the messages that were sent. */
    HeldMessages hold(MatrixClients clients, MatrixCase cell) throws JMSException {
        return HeldMessages.UNTIL_THE_NODE_STOPS;
    }

    String body(String text) {
        return text;
    }

    Duration delay() {
        return Duration.ZERO;
    }

    Duration timeToLive() {
        return Duration.ZERO;
    }

    /** Returns whether messages in this state are available to a new consumer. */
    boolean isAvailable() {
        return switch (this) {
            case WAITING, PAGED, LARGE, EXPIRING, TEN_DAYS_OLD -> true;
            default -> false;
        };
    }

    /**
     * Returns the highest acceptable delivery count of the message at this index when it is finally received, including
     * that delivery.
     */
    int attemptsMax(int index) {
        return 1;
    }

    private static long inactiveCount(MatrixClients clients, MatrixCase cell) {
        return clients.cmq().queueAttributes(cell.queue()).join().inactiveMessages();
    }
}
