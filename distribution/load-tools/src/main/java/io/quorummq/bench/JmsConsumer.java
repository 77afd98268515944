/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A JMS consumer of the benchmark that receives from one source and acknowledges every message or every N messages. */
final class JmsConsumer extends ThreadWorker {
    static final long RECEIVE_MILLIS = 100;

    private final AutoCloseable resource;
    private final MessageConsumer consumer;
    private final RoundContext load;
    private final int copy;

    /** Creates a consumer of the queue that is assigned to the index. It closes the connection at the end. */
    JmsConsumer(Connection connection, RoundContext load, int index) throws JMSException {
        super("consumer-" + index, load.meter());
        this.resource = connection;
        var session = session(connection, load.settings());
        this.consumer =
                session.createConsumer(session.createQueue(load.settings().queueOf(index)));
        this.load = load;
        this.copy = 0;
    }

    /** Creates a worker that receives the given copy of each message. It closes only the consumer at the end. */
    JmsConsumer(MessageConsumer consumer, RoundContext load, int copy) {
        super("receiver-" + copy, load.meter());
        this.resource = consumer;
        this.consumer = consumer;
        this.load = load;
        this.copy = copy;
    }

    /** Creates a session with the acknowledgement mode that the settings require. */
    static Session session(Connection connection, BenchSettings settings) throws JMSException {
        return connection.createSession(
                settings.acknowledgeEvery() == 1 ? Session.AUTO_ACKNOWLEDGE : Session.CLIENT_ACKNOWLEDGE);
    }

    @Override
    void work() throws JMSException {
        int every = load.settings().acknowledgeEvery();
        int waiting = 0;
        Message last = null;
        while (load.receiving()) {
            var message = consumer.receive(RECEIVE_MILLIS);
            if (message != null) {
                load.received(stampOf(message), copy);
                last = message;
                waiting++;
            }
            if (waiting >= every || message == null) {
                acknowledge(last, every);
                last = null;
                waiting = 0;
            }
        }
        acknowledge(last, every);
    }

    private static void acknowledge(@Nullable Message last, int every) throws JMSException {
        if (last != null && every > 1) {
            last.acknowledge();
        }
    }

    static Optional<BenchMessageStamp> stampOf(Message message) throws JMSException {
        if (message instanceof TextMessage text) {
            var body = text.getText();
            return body == null ? Optional.empty() : BenchMessageStamp.of(body);
        }
        var stamp = new byte[BenchMessageStamp.BYTES];
        if (message instanceof BytesMessage bytes && bytes.readBytes(stamp) == stamp.length) {
            return BenchMessageStamp.of(new String(stamp, US_ASCII));
        }
        return Optional.empty();
    }

    @Override
    void release() throws Exception {
        resource.close();
    }
}
