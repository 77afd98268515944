/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.content.Content.Serialized;
import io.quorummq.content.Content.Untyped;
import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQMessage;
import org.jspecify.annotations.Nullable;

/** Uses the Artemis client or that of ActiveMQ Classic, and the Core API for the types that JMS lacks. */
final class JmsLink implements Link {
    private final Connection connection;
    private final Session session;
    private final MessageProducer producer;
    private @Nullable MessageConsumer consumer;
    private @Nullable Message received;

    JmsLink(Wire wire, String endpoint, Credential login, boolean compresses) throws JMSException {
        var options = wire == Wire.CORE
                ? "compressLargeMessage=%s&blockOnNonDurableSend=true&callTimeout=%d&connectionTTL=-1&clientFailureCheckPeriod=-1"
                : "jms.useCompression=%s&jms.alwaysSyncSend=true&jms.watchTopicAdvisories=false&wireFormat.maxInactivityDuration=0&wireFormat.maxInactivityDurationInitalDelay=%d";
        var url = "tcp://" + endpoint + "?" + options.formatted(compresses, PATIENCE.toMillis());
        var factory = wire == Wire.CORE ? new ActiveMQConnectionFactory(url) : ClassicClient.at(url);
        connection = factory.createConnection(login.secretId(), login.secretKey());
        connection.start();
        session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        producer = session.createProducer(null);
    }

    @Override
    public void send(String queue, Specimen specimen) throws Exception {
        var content = specimen.content();
        try {
            var message = withBody(session, content.body());
            message.setJMSCorrelationID(content.text("correlation-id"));
            message.setJMSType(content.text("subject"));
            if (content.text("group-id") != null) {
                message.setStringProperty("JMSXGroupID", content.text("group-id"));
            }
            for (var property : content.properties().entrySet()) {
                if (message instanceof ActiveMQMessage core) {
                    core.getCoreMessage().putObjectProperty(property.getKey(), toJms(property.getValue()));
                } else {
                    message.setObjectProperty(property.getKey(), property.getValue());
                }
            }
            producer.setPriority((Integer) content.parts().get("priority"));
            producer.setDeliveryDelay(specimen.delayMillis());
            producer.setDeliveryMode(specimen.isDurable() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
            producer.send(session.createQueue(queue), message);
        } catch (JMSException | IllegalArgumentException e) {
            throw new RejectedException(e.toString());
        }
    }

    @Override
    public void forward(String queue) throws JMSException {
        producer.send(session.createQueue(queue), received);
    }

    static Message withBody(Session session, @Nullable Object body) throws JMSException {
        if (body instanceof String text) {
            return session.createTextMessage(text);
        } else if (body instanceof Serialized serialized) {
            return session.createObjectMessage(serialized.object());
        } else if (body instanceof ByteBuffer bytes) {
            var message = session.createBytesMessage();
            message.writeBytes(bytes.array());
            return message;
        } else if (body instanceof List<?> items) {
            var message = session.createStreamMessage();
            for (var item : items) {
                message.writeObject(toJms(item));
            }
            return message;
        } else if (body instanceof Map<?, ?> map) {
            var message = session.createMapMessage();
            for (var entry : map.entrySet()) {
                message.setObject((String) entry.getKey(), toJms(entry.getValue()));
            }
            return message;
        }
        var message = session.createMessage();
        if (body instanceof Untyped untyped) {
            var buffer = ((ActiveMQMessage) message).getCoreMessage().getBodyBuffer();
            buffer.writeBytes(untyped.bytes());
        }
        return message;
    }

    @Override
    public List<Content> poll(String queue) throws JMSException {
        if (consumer == null) {
            consumer = session.createConsumer(session.createQueue(queue));
        }
        var message = consumer.receive(POLL_MILLIS);
        if (message == null) {
            return List.of();
        }
        received = message;
        var content = new Content();
        try {
            content.put(Content.PROPERTY + Content.NUMBER, message.getObjectProperty(Content.NUMBER));
            for (var names = message.getPropertyNames(); names.hasMoreElements(); ) {
                var name = (String) names.nextElement();
                content.putProperty(name, fromJms(message.getObjectProperty(name)));
            }
            content.put("correlation-id", message.getJMSCorrelationID())
                    .put("subject", message.getJMSType())
                    .put("group-id", message.getStringProperty("JMSXGroupID"))
                    .withBody(bodyOf(message));
        } catch (JMSException | RuntimeException e) {
            content.put(Oracle.UNREADABLE, e);
        }
        return List.of(content);
    }

    /** Returns the number property of the last message that a browser sees. */
    @Nullable
    String browseToEnd(String queue) throws JMSException {
        String last = null;
        try (var browser = session.createBrowser(session.createQueue(queue))) {
            for (var messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                last = ((Message) messages.nextElement()).getStringProperty(Content.NUMBER);
            }
        }
        return last;
    }

    static @Nullable Object bodyOf(Message message) throws JMSException {
        if (message instanceof TextMessage text) {
            return text.getText();
        } else if (message instanceof ObjectMessage object) {
            return new Serialized((String) object.getObject());
        } else if (message instanceof BytesMessage source) {
            var bytes = new ByteArrayOutputStream();
            var piece = new byte[8192];
            for (var length = source.readBytes(piece); length > 0; length = source.readBytes(piece)) {
                bytes.write(piece, 0, length);
            }
            return fromJms(bytes.toByteArray());
        } else if (message instanceof MapMessage source) {
            var map = new HashMap<String, Object>();
            for (var names = source.getMapNames(); names.hasMoreElements(); ) {
                var name = (String) names.nextElement();
                map.put(name, fromJms(source.getObject(name)));
            }
            return map;
        } else if (message instanceof StreamMessage stream) {
            var items = new ArrayList<Object>();
            try {
                while (true) {
                    items.add(fromJms(stream.readObject()));
                }
            } catch (MessageEOFException end) {
                return items;
            }
        } else if (message instanceof ActiveMQMessage core) {
            var buffer = core.getCoreMessage().getBodyBuffer();
            var bytes = new byte[buffer.readableBytes()];
            buffer.readBytes(bytes);
            return fromJms(bytes);
        }
        return null;
    }

    private static @Nullable Object toJms(@Nullable Object value) {
        return value instanceof ByteBuffer bytes ? bytes.array() : value;
    }

    private static @Nullable Object fromJms(@Nullable Object value) {
        return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
