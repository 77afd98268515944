/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the JMS workers of every {@link BenchPattern} except {@code QUEUE}. It also creates the subscriptions or the
 * second queue that the pattern needs, and deletes them after the round.
 */
final class JmsPatternWorkerFactory implements BenchWorkerFactory {
    private static final String SUBSCRIPTION = "bench";

    private final JmsConnector connector;
    private final RoundContext load;
    private final Consumer<String> warnings;
    private final List<Session> subscribers = new ArrayList<>();
    private final Deque<Cleanup> cleanups = new ArrayDeque<>();
    private @Nullable Output output;

    /**
     * Creates the factory without connecting.
     *
     * @param warnings receives a line for each object that could not be deleted
     */
    JmsPatternWorkerFactory(BenchTarget target, RoundContext load, Consumer<String> warnings) {
        this.connector = new JmsConnector(target, load.settings().messageBytes());
        this.load = load;
        this.warnings = warnings;
    }

    @Override
    public void prepare() throws JMSException {
        var connection = closedAfterRound(connector.withoutConfirmationWindow());
        var name = load.ownDestination();
        if (load.pattern() != BenchPattern.REQUEST_REPLY) {
            cleanups.push(new Cleanup("delete " + name, () -> new ArtemisAddressRemover(connection).delete(name)));
        }
        if (load.pattern() == BenchPattern.TOPIC) {
            for (int i = 0; i < load.settings().consumers(); i++) {
                subscribe(name + "-" + i);
            }
        } else {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var isReply = load.pattern() == BenchPattern.REQUEST_REPLY;
            output = new Output(session, isReply ? session.createTemporaryQueue() : session.createQueue(name));
        }
    }

    /** Creates a durable subscription and leaves it without a consumer, so that {@code --drain} can fill it first. */
    private void subscribe(String clientId) throws JMSException {
        var session = JmsConsumer.session(closedAfterRound(connector.forSubscriber(clientId)), load.settings());
        durableConsumer(session).close();
        cleanups.push(new Cleanup("delete the subscription of " + clientId, () -> session.unsubscribe(SUBSCRIPTION)));
        subscribers.add(session);
    }

    private MessageConsumer durableConsumer(Session session) throws JMSException {
        return session.createDurableConsumer(session.createTopic(load.ownDestination()), SUBSCRIPTION);
    }

    private Connection closedAfterRound(Connection connection) {
        cleanups.push(new Cleanup("close a connection", connection));
        return connection;
    }

    @Override
    public BenchWorker producer(int index) throws JMSException {
        var producer = new JmsProducer(closedAfterRound(connector.forProducer()), load, index);
        return load.pattern() == BenchPattern.REQUEST_REPLY
                ? producer.withReplyTo(Objects.requireNonNull(output).queue())
                : producer;
    }

    @Override
    public BenchWorker consumer(int index) throws JMSException {
        return load.pattern() == BenchPattern.TOPIC
                ? new JmsConsumer(durableConsumer(subscribers.get(index)), load, index)
                : new JmsForwarder(closedAfterRound(connector.withoutConfirmationWindow()), load, index);
    }

    @Override
    public List<BenchWorker> outputConsumers() throws JMSException {
        return output == null
                ? List.of()
                : List.of(new JmsConsumer(output.session().createConsumer(output.queue()), load, 0));
    }

    @Override
    public String describeUnconsumed() {
        return load.pattern() == BenchPattern.TOPIC ? "deleted with the topic" : "left in the queue";
    }

    @Override
    public void close() {
        try (connector) {
            for (var cleanup : cleanups) {
                try {
                    cleanup.action().close();
                } catch (Exception e) {
                    warnings.accept("Failed to " + cleanup.description() + ": " + FailureFormatter.text(e));
                }
            }
        }
    }

    /** The queue to which the consumers send, and the session that receives from it. */
    private record Output(Session session, Queue queue) {}

    private record Cleanup(String description, AutoCloseable action) {}
}
