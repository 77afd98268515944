/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.openwire.ClassicClient;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes messages through every sequence of three JMS libraries, and compares the headers and the body after each hop. */
record JmsHeaderCheck(JmsClients clients, Choices choose, Findings failures) {
    private static final List<Class<?>> TYPES =
            List.of(TextMessage.class, BytesMessage.class, MapMessage.class, StreamMessage.class, ObjectMessage.class);

    void run(int count) throws Exception {
        var consumers = new EnumMap<Wire, MessageConsumer>(Wire.class);
        for (var wire : JmsClients.WIRES) {
            consumers.put(wire, clients.session(wire).createConsumer(queue(wire, wire)));
        }
        for (var sender : JmsClients.WIRES) {
            for (var forwarder : JmsClients.WIRES) {
                for (var receiver : JmsClients.WIRES) {
                    for (var i = 0; i < 2 * count; i++) {
                        var path = sender + ">" + forwarder;
                        var body = body();
                        var seen = pass(path, create(sender, body), body, sender, forwarder, consumers);
                        if (i % 2 == 0) {
                            // Integration frameworks copy all properties to a message with a new body.
                            body = body();
                            seen = withPropertiesOf(seen, create(forwarder, body));
                        }
                        pass(
                                path + (i % 2 == 0 ? " copy>" : ">") + receiver,
                                seen,
                                body,
                                forwarder,
                                receiver,
                                consumers);
                    }
                }
            }
        }
    }

    private Queue queue(Wire client, Wire receiver) throws JMSException {
        return clients.session(client).createQueue("headers-" + receiver);
    }

    private @Nullable Object body() {
        var text = choose.text(choose.oneIn(5) ? 110_000 : 10, Choices.PLAIN);
        return choose.oneOf(
                null,
                text,
                ByteBuffer.wrap(text.getBytes(UTF_8)),
                List.of(text, 1),
                Map.of("a", text),
                new Content.Serialized(text));
    }

    private Message create(Wire wire, @Nullable Object body) throws JMSException {
        var session = clients.session(wire);
        var message = JmsLink.withBody(session, body);
        message.setJMSType(choose.oneOf(null, "order", "é"));
        message.setJMSCorrelationID(
                choose.oneOf(null, "plain", "ID:other:1", "ID:AMQP_ULONG:7", "ID:AMQP_UUID:" + new UUID(1, 2)));
        message.setJMSReplyTo(
                choose.<Destination>oneOf(null, session.createQueue("replies"), session.createTopic("news")));
        if (choose.oneIn(2)) {
            message.setStringProperty("JMSXGroupID", "group");
            message.setIntProperty("JMSXGroupSeq", 1 + choose.below(9));
        }
        return message;
    }

    static Message withPropertiesOf(Message source, Message copy) throws JMSException {
        for (var names = source.getPropertyNames(); names.hasMoreElements(); ) {
            var name = (String) names.nextElement();
            // Only ActiveMQ Classic lets an application set other names.
            if (name.matches("\\w+") || ClassicClient.isClassicObject(copy)) {
                copy.setObjectProperty(name, source.getObjectProperty(name));
            }
        }
        return copy;
    }

    private Message pass(
            String path,
            Message message,
            @Nullable Object body,
            Wire from,
            Wire to,
            Map<Wire, MessageConsumer> consumers)
            throws JMSException {
        var mode = choose.oneOf(DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT);
        clients.producer(from).send(queue(from, to), message, mode, choose.below(10), choose.oneOf(0, 3_600_000));
        var delivery = JmsClients.receive(consumers.get(to));
        var sent = headersOf(message);
        var got = headersOf(delivery);
        if (body != null) {
            sent.withBody(body).put("class", typesOf(message));
            got.withBody(JmsLink.bodyOf(delivery)).put("class", typesOf(delivery));
        }
        // ActiveMQ Classic cannot show the id of the Artemis client.
        if ((from != Wire.CORE || to != Wire.OPENWIRE) && Collections.disjoint(idsOf(message), idsOf(delivery))) {
            failures.add("the id is lost", path, idsOf(message) + " became " + idsOf(delivery));
        }
        sent.parts().forEach((part, value) -> {
            if (!value.equals(got.parts().get(part))) {
                failures.add(part + " differs", path, sent.difference(part, got));
            }
        });
        return delivery;
    }

    private static List<Class<?>> typesOf(Message message) {
        return TYPES.stream().filter(type -> type.isInstance(message)).toList();
    }

    private static List<String> idsOf(Message message) throws JMSException {
        return Stream.of(
                        message.getJMSMessageID(),
                        message.getStringProperty("NATIVE_MESSAGE_ID"),
                        message.getStringProperty("__HDR_MESSAGE_ID"))
                .filter(Objects::nonNull)
                .toList();
    }

    private static Content headersOf(Message message) throws JMSException {
        var sequence = message.getObjectProperty("JMSXGroupSeq");
        return new Content()
                .put("type", String.valueOf(message.getJMSType()))
                .put("correlation-id", String.valueOf(message.getJMSCorrelationID()))
                .put("destination", nameOf(message.getJMSDestination()))
                .put("reply-to", nameOf(message.getJMSReplyTo()))
                .put("mode", message.getJMSDeliveryMode())
                .put("priority", message.getJMSPriority())
                .put("timestamp", message.getJMSTimestamp())
                .put("expiration", message.getJMSExpiration())
                .put("group", message.getStringProperty("JMSXGroupID") + " " + (sequence == null ? 0 : sequence));
    }

    private static String nameOf(@Nullable Destination destination) throws JMSException {
        if (destination instanceof Queue queue) {
            return "queue " + queue.getQueueName();
        }
        return destination instanceof Topic topic ? "topic " + topic.getTopicName() : "none";
    }
}
