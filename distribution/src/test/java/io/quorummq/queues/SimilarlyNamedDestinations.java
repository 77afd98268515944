/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import jakarta.jms.JMSException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A queue whose name differs only in case from that of the queue under test, and a topic with the same name. Both hold
 * messages in the same state and must not be affected by the action.
 */
record SimilarlyNamedDestinations(String name, MessageState state) {
    /** A body that is larger than CMQ queues accept by default. */
    private static final String LARGE = "x".repeat(100_000);

    /**
     * Returns the similarly named destinations for a case. They exist only for states in which no client holds the
     * messages, and for states other than waiting only if the action affects messages. There are none if the action
     * creates the queue over CMQ, which rejects a name that differs only in case from an existing one.
     */
    static Stream<SimilarlyNamedDestinations> of(MatrixCase cell) {
        var isMeant = cell.sibling().isEmpty()
                && !cell.action().steps().contains(MatrixAction.done("queue create QUEUE"))
                && switch (cell.state()) {
                    case WAITING -> true;
                    case DELAYED, PAGED, LARGE -> cell.action().effect() != ExpectedEffect.NONE;
                    default -> false;
                };
        return isMeant ? Stream.of(new SimilarlyNamedDestinations(cell.queue(), cell.state())) : Stream.of();
    }

    private String queue() {
        return name.toUpperCase(Locale.ROOT);
    }

    private List<String> sent() {
        return Stream.of("one", "two").map(state::body).toList();
    }

    void create(MatrixClients clients) throws JMSException {
        try (var session = clients.core().session()) {
            session.createSharedDurableConsumer(session.createTopic(name), name + "-subscriber")
                    .close();
        }
        publish(clients, state, sent());
    }

    private void publish(MatrixClients clients, MessageState as, List<String> texts) throws JMSException {
        try (var session = clients.core().session()) {
            var delay = clients.delay(as.delay());
            MatrixClients.send(session, session.createQueue(queue()), delay, as, texts);
            MatrixClients.send(session, session.createTopic(name), delay, as, texts);
        }
    }

    /** Checks that the destinations still have their messages and still accept the same messages as before. */
    void check(MatrixClients clients, MismatchCollector findings) throws JMSException {
        compare(clients, findings, sent());
        publish(clients, MessageState.WAITING, List.of(LARGE));
        compare(clients, findings, List.of(LARGE));
    }

    private void compare(MatrixClients clients, MismatchCollector findings, List<String> expected) throws JMSException {
        findings.compare(
                "queue " + queue(), expected, MatrixDelivery.all(clients, QueueOrigin.CORE, queue(), expected.size()));
        findings.compare("topic " + name, expected, MatrixDelivery.ofSubscription(clients, name, expected.size()));
    }
}
