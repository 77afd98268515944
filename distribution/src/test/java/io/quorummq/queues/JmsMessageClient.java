/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;

/** Exchanges messages with one of the JMS client libraries. */
final class JmsMessageClient implements MessageClient {
    private static final String CONTENT_TYPE = "JMS_AMQP_ContentType";
    private static final Set<String> TRACE_CONTEXT = Set.of("traceparent", "tracestate");

    /** The properties that the libraries and the broker add, and the STOMP headers that JMS consumers also get. */
    private static final String NOT_OF_THE_APPLICATION =
            "JMS.*|_.*|NATIVE_MESSAGE_ID|CMQ_.*|destination.*|receipt|content-length";

    final Session session;
    private final Jms library;

    /** The tenant's prefix, which only Qpid JMS adds by itself. */
    private final String prefix;

    JmsMessageClient(User user, Jms library) throws JMSException {
        this.session = user.session(library);
        this.library = library;
        this.prefix = library == Jms.AMQP ? "" : user.address("");
    }

    Queue queue(String name) throws JMSException {
        return session.createQueue(prefix + name);
    }

    Topic topic(String name) throws JMSException {
        return session.createTopic(prefix + name);
    }

    @Override
    public void send(String queue, Map<String, Object> fields) throws JMSException {
        Message message;
        if (fields.get("msgBody") instanceof Bytes bytes) {
            message = session.createBytesMessage();
            ((BytesMessage) message).writeBytes(bytes.array());
        } else {
            message = session.createTextMessage((String) fields.get("msgBody"));
        }
        for (var field : asSent(fields).entrySet()) {
            set(message, field.getKey(), field.getValue());
        }
        if (fields.get("replyTo") instanceof String name) {
            message.setJMSReplyTo(fields.get("replyToType").equals("topic") ? topic(name) : queue(name));
        }
        try (var producer = session.createProducer(queue(queue))) {
            producer.send(
                    message,
                    DeliveryMode.NON_PERSISTENT,
                    (Integer) fields.getOrDefault("priority", Message.DEFAULT_PRIORITY),
                    1000L * (Integer) fields.getOrDefault("ttlSeconds", 0));
        }
    }

    private void set(Message message, String name, Object value) throws JMSException {
        if (name.startsWith(PROPERTY)) {
            var property = name.substring(PROPERTY.length());
            if (value instanceof Bytes bytes && library == Jms.AMQP) {
                amqp(message).setProperty(property, new Binary(bytes.array()));
            } else {
                message.setObjectProperty(property, value instanceof Bytes bytes ? bytes.array() : value);
            }
        } else if (name.equals("contentType") && library == Jms.AMQP) {
            amqp(message).setContentType(Symbol.valueOf((String) value));
        } else if (value instanceof String text) {
            switch (name) {
                case "correlationId" -> message.setJMSCorrelationID(text);
                case "msgType" -> message.setJMSType(text);
                case "groupId" -> message.setStringProperty("JMSXGroupID", text);
                case "contentType" -> message.setStringProperty(CONTENT_TYPE, text);
                case "traceparent", "tracestate" -> message.setStringProperty(name, text);
                default -> {}
            }
        }
    }

    @Override
    public Map<String, Object> receive(String queue) throws JMSException {
        try (var consumer = session.createConsumer(queue(queue))) {
            return fields(consumer.receive(SharedTenantNode.PATIENCE));
        }
    }

    Map<String, Object> fields(Message message) throws JMSException {
        assertThat(message).isNotNull();
        var fields = new TreeMap<String, Object>();
        if (message instanceof BytesMessage bytes) {
            var body = new byte[(int) bytes.getBodyLength()];
            bytes.readBytes(body);
            fields.put("msgBody", Bytes.of(body));
        } else {
            fields.put("msgBody", ((TextMessage) message).getText());
        }
        fields.put("correlationId", message.getJMSCorrelationID());
        fields.put("msgType", message.getJMSType());
        fields.put("groupId", message.getStringProperty("JMSXGroupID"));
        fields.put("priority", message.getJMSPriority() == Message.DEFAULT_PRIORITY ? null : message.getJMSPriority());
        if (message.getJMSExpiration() != 0) {
            fields.put("ttlSeconds", MessageClient.ttlSeconds(message.getJMSExpiration()));
        }
        var contentType =
                library == Jms.AMQP ? amqp(message).getContentType() : message.getStringProperty(CONTENT_TYPE);
        fields.put("contentType", contentType == null ? null : contentType.toString());
        var replyTo = message.getJMSReplyTo();
        if (replyTo != null) {
            var name = replyTo instanceof Queue queue ? queue.getQueueName() : ((Topic) replyTo).getTopicName();
            assertThat(name).startsWith(prefix);
            fields.put("replyTo", name.substring(prefix.length()));
            fields.put("replyToType", replyTo instanceof Queue ? "queue" : "topic");
        }
        Enumeration<?> names = message.getPropertyNames();
        for (var property : Collections.list(names)) {
            var name = property.toString();
            if (!name.matches(NOT_OF_THE_APPLICATION)) {
                fields.put(TRACE_CONTEXT.contains(name) ? name : PROPERTY + name, value(message, name));
            }
        }
        fields.values().removeAll(Collections.singleton(null));
        return fields;
    }

    private static Object value(Message message, String name) throws JMSException {
        var value = message.getObjectProperty(name);
        if (value instanceof Binary binary) {
            var bytes = new byte[binary.getLength()];
            binary.asByteBuffer().get(bytes);
            return Bytes.of(bytes);
        }
        return value instanceof byte[] bytes ? Bytes.of(bytes) : value;
    }

    private static AmqpJmsMessageFacade amqp(Message message) {
        return (AmqpJmsMessageFacade) ((JmsMessage) message).getFacade();
    }

    /** The ActiveMQ Classic client has no binary properties, and gets those of other clients in hexadecimal. */
    @Override
    public Map<String, Object> asSent(Map<String, Object> message) {
        return asReceived(message);
    }

    @Override
    public Map<String, Object> asReceived(Map<String, Object> message) {
        var converted = new TreeMap<>(message);
        if (library == Jms.OPENWIRE) {
            converted.replaceAll(
                    (name, value) -> name.startsWith(PROPERTY) && value instanceof Bytes bytes ? bytes.hex() : value);
        }
        return converted;
    }
}
