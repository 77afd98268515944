/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.queues.TestNode;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Receives with one JMS library, and sends with the same or another one. */
final class JmsParty implements Link {
    private final List<Connection> connections = new ArrayList<>();
    private final Session receiving;
    private final Session sending;
    private final @Nullable MessageProducer anonymous;
    private @Nullable MessageConsumer consumer;
    private @Nullable Message received;

    JmsParty(ConnectionFactory receiver, ConnectionFactory sender, boolean isAnonymous) throws JMSException {
        receiving = open(receiver);
        sending = receiver.getClass() == sender.getClass() ? receiving : open(sender);
        anonymous = isAnonymous ? sending.createProducer(null) : null;
    }

    private Session open(ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
        connections.add(connection);
        connection.start();
        return connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public void send(String name, Specimen specimen) throws JMSException {
        var content = specimen.content();
        var message = sending.createTextMessage(UTF_8.decode(((ByteBuffer) content.body()).duplicate()) + "");
        for (var property : content.properties().entrySet()) {
            try {
                message.setObjectProperty(property.getKey(), property.getValue());
            } catch (JMSException | RuntimeException invalid) {
                // Like a framework, it leaves out what the library does not take.
            }
        }
        if (content.text("group-id") != null) {
            message.setStringProperty("JMSXGroupID", content.text("group-id"));
        }
        anonymous.setPriority((Integer) content.parts().get("priority"));
        anonymous.setDeliveryDelay(specimen.delayMillis());
        anonymous.setTimeToLive((Integer) content.parts().getOrDefault(Content.TTL, 0));
        anonymous.send(destination(sending, name), message);
    }

    @Override
    public List<Content> poll(String name) throws JMSException {
        if (consumer == null) {
            consumer = receiving.createConsumer(destination(receiving, name));
        }
        var message = consumer.receive(POLL_MILLIS);
        if (message == null) {
            return List.of();
        }
        received = message;
        var content = new Content()
                .withBody(JmsLink.bodyOf(message))
                .put(RoundTrips.ID, message.getJMSMessageID())
                .put("group-id", message.getStringProperty("JMSXGroupID"))
                .put(RoundTrips.EXPIRES, message.getJMSExpiration() != 0)
                .put(RoundTrips.INHERITED + "redelivered", message.getJMSRedelivered() ? true : null);
        for (var names = message.getPropertyNames(); names.hasMoreElements(); ) {
            var property = (String) names.nextElement();
            content.putProperty(property, message.getObjectProperty(property));
            if (property.matches(RoundTrips.MARK)) {
                content.put(RoundTrips.INHERITED + property, true);
            }
        }
        if (message instanceof BytesMessage bytes) {
            bytes.reset();
        }
        return List.of(content);
    }

    @Override
    public Map<String, Object> shown() throws Exception {
        var shown = new HashMap<String, Object>();
        for (var names = received.getPropertyNames(); names.hasMoreElements(); ) {
            var name = (String) names.nextElement();
            shown.put(name, received.getObjectProperty(name));
        }
        return shown;
    }

    @Override
    public void forward(String name) throws JMSException {
        if (anonymous != null) {
            anonymous.send(destination(sending, name), received);
        } else {
            try (var producer = sending.createProducer(destination(sending, name))) {
                producer.send(received);
            }
        }
    }

    private static Destination destination(Session session, String name) throws JMSException {
        return Party.isTopic(name) ? session.createTopic(name) : session.createQueue(name);
    }

    @Override
    public void close() throws JMSException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
