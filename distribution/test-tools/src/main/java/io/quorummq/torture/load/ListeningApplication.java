/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.credential.Credential;
import io.quorummq.torture.history.ApplicationHistory;
import io.quorummq.torture.history.ClientLibrary;
import io.quorummq.torture.history.ConsumerKind;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A JMS connection with a client ID and a listener of each {@link ConsumerKind}, to which it sends heartbeats. Once the
 * listeners exist, it leaves all recovery to the client library. Not thread-safe.
 */
final class ListeningApplication implements AutoCloseable {
    /** The queue consumer usually holds unacknowledged messages, so that most failovers repeat a delivery. */
    private static final int ACKNOWLEDGE_EVERY = 5;

    private static final String NUMBER = "heartbeat";

    private final ClientLibrary library;
    private final String name;
    private final ConnectionFactory factory;
    private final Credential login;
    private final ApplicationHistory history;
    private @Nullable Connection connection;
    private @Nullable Heartbeats heartbeats;

    /** Creates an application that connects on first use. The name is its client ID and the prefix of its destinations. */
    ListeningApplication(
            ClientLibrary library,
            String name,
            ConnectionFactory factory,
            Credential login,
            ApplicationHistory history) {
        this.library = library;
        this.name = name;
        this.factory = factory;
        this.login = login;
        this.history = history;
    }

    void sendHeartbeat() {
        try {
            if (heartbeats == null) {
                close();
                heartbeats = connect();
            }
            heartbeats.send(history.nextHeartbeat());
        } catch (JMSException | RuntimeException e) {
            history.threw(library, "heartbeat", e);
        }
    }

    private Heartbeats connect() throws JMSException {
        var made = factory.createConnection(login.secretId(), login.secretKey());
        connection = made;
        made.setClientID(name);
        var sending = made.createSession(false, Session.AUTO_ACKNOWLEDGE);
        var queue = sending.createQueue(name + "-work");
        var topic = sending.createTopic(name + "-news");
        var requests = sending.createQueue(name + "-requests");
        var replies = sending.createTemporaryQueue();

        var listening = made.createSession(false, Session.AUTO_ACKNOWLEDGE);
        listen(ConsumerKind.DURABLE_SUBSCRIBER, listening.createDurableSubscriber(topic, "news"), message -> {});
        listen(ConsumerKind.NON_DURABLE_SUBSCRIBER, listening.createConsumer(topic), message -> {});
        listen(ConsumerKind.TEMPORARY_QUEUE, listening.createConsumer(replies), message -> {});

        var responding = made.createSession(false, Session.AUTO_ACKNOWLEDGE);
        var responder = responding.createProducer(null);
        listen(
                ConsumerKind.RESPONDER,
                responding.createConsumer(requests),
                request ->
                        responder.send(request.getJMSReplyTo(), numbered(responding, request.getIntProperty(NUMBER))));

        var working = made.createSession(false, Session.CLIENT_ACKNOWLEDGE);
        listen(ConsumerKind.QUEUE_CONSUMER, working.createConsumer(queue), message -> {
            if (message.getIntProperty(NUMBER) % ACKNOWLEDGE_EVERY == 0) {
                message.acknowledge();
            }
        });

        var producer = sending.createProducer(null);
        made.start();
        return number -> {
            for (var destination : List.<Destination>of(queue, topic, requests)) {
                var message = numbered(sending, number);
                // It is stored once even if the library repeats the send, so a second delivery is a redelivery.
                message.setStringProperty(JmsSendingClient.DUPLICATE_ID, name + "-" + number);
                message.setJMSReplyTo(replies);
                producer.send(destination, message);
            }
        };
    }

    private static Message numbered(Session session, int number) throws JMSException {
        var message = session.createMessage();
        message.setIntProperty(NUMBER, number);
        return message;
    }

    private void listen(ConsumerKind kind, MessageConsumer consumer, Handler handler) throws JMSException {
        consumer.setMessageListener(message -> {
            try {
                history.received(library, kind, message.getIntProperty(NUMBER), message.getJMSRedelivered());
                handler.handle(message);
            } catch (JMSException | RuntimeException e) {
                history.threw(library, kind.toString(), e);
            }
        });
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (JMSException | RuntimeException e) {
            // The connection is already gone.
        }
        connection = null;
    }

    private interface Heartbeats {
        void send(int number) throws JMSException;
    }

    private interface Handler {
        void handle(Message message) throws JMSException;
    }
}
