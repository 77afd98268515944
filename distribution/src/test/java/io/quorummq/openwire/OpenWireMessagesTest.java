/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that ActiveMQ Classic applications can share queues with clients of every other protocol. */
final class OpenWireMessagesTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final long PATIENCE = 10_000;
    private static final long MOMENT = 300;
    /** A body size above the threshold at which Artemis clients send a message in chunks. */
    private static final int LARGE = 500_000;

    private static final Map<Client, Connection> CONNECTIONS = new EnumMap<>(Client.class);
    private static CmqClient cmq;
    private static int names;

    private enum Client {
        CLASSIC,
        COMPRESSING,
        CORE,
        AMQP
    }

    /** A JMS message type with sample content, and the body that CMQ callers see for it. */
    private enum Kind {
        TEXT("grün 😀"),
        BYTES("bytes"),
        MAP("{\"colour\":\"red\"}"),
        STREAM("[\"one\",2]"),
        OBJECT("rO0ABXQACWFuIG9iamVjdHk="),
        EMPTY(""),
        LARGE_TEXT("x".repeat(LARGE));

        private final String shownByCmq;

        Kind(String shownByCmq) {
            this.shownByCmq = shownByCmq;
        }

        Message make(Session session) throws JMSException {
            switch (this) {
                case TEXT, LARGE_TEXT -> {
                    return session.createTextMessage(shownByCmq);
                }
                case BYTES -> {
                    var bytes = session.createBytesMessage();
                    bytes.writeBytes("bytes".getBytes(UTF_8));
                    return bytes;
                }
                case MAP -> {
                    var map = session.createMapMessage();
                    map.setString("colour", "red");
                    return map;
                }
                case STREAM -> {
                    var stream = session.createStreamMessage();
                    stream.writeString("one");
                    stream.writeInt(2);
                    return stream;
                }
                case OBJECT -> {
                    return session.createObjectMessage("an object");
                }
                default -> {
                    return session.createMessage();
                }
            }
        }

        void check(Message message) throws JMSException {
            switch (this) {
                case TEXT, LARGE_TEXT ->
                    assertThat(((TextMessage) message).getText()).isEqualTo(shownByCmq);
                case BYTES -> {
                    var bytes = new byte[(int) ((BytesMessage) message).getBodyLength()];
                    ((BytesMessage) message).readBytes(bytes);
                    assertThat(bytes).asString().isEqualTo("bytes");
                }
                case MAP ->
                    assertThat(((MapMessage) message).getString("colour")).isEqualTo("red");
                case STREAM -> {
                    assertThat(((StreamMessage) message).readString()).isEqualTo("one");
                    assertThat(((StreamMessage) message).readInt()).isEqualTo(2);
                }
                case OBJECT -> assertThat(((ObjectMessage) message).getObject()).isEqualTo("an object");
                default -> assertThat(message).isNotInstanceOf(TextMessage.class);
            }
        }
    }

    @BeforeAll
    static void connect() throws Exception {
        // Otherwise, the client library will not reply to a temporary queue that another client created.
        CONNECTIONS.put(Client.CLASSIC, NODE.classic("jms.watchTopicAdvisories=false"));
        CONNECTIONS.put(Client.COMPRESSING, NODE.classic("jms.useCompression=true"));
        CONNECTIONS.put(Client.CORE, NODE.core());
        CONNECTIONS.put(Client.AMQP, NODE.amqp());
        cmq = NODE.cmq();
    }

    @AfterAll
    static void disconnect() throws Exception {
        for (var connection : CONNECTIONS.values()) {
            connection.close();
        }
        cmq.close();
    }

    private static Session session(Client client) throws JMSException {
        return requireNonNull(CONNECTIONS.get(client)).createSession();
    }

    private static String name(String kind) {
        return kind + "-" + ++names;
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void everyMessageTypeIsUnchangedBetweenClients(Kind kind) throws Exception {
        for (var sender : Client.values()) {
            for (var receiver : Client.values()) {
                if (sender.compareTo(Client.CORE) < 0 || receiver.compareTo(Client.CORE) < 0) {
                    var queue = name(sender + "-to-" + receiver);
                    send(sender, queue, kind);
                    kind.check(receive(receiver, queue));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void cmqReceivesBodySentOverOpenWire(Kind kind) throws Exception {
        for (var sender : List.of(Client.CLASSIC, Client.COMPRESSING)) {
            var queue = name("to-cmq");
            cmq.createQueue(queue, Map.of("maxMsgSize", "1048576")).join();

            send(sender, queue, kind);

            assertThat(receiveOverCmq(queue).body()).isEqualTo(kind.shownByCmq);
        }
    }

    private static void send(Client client, String queue, Kind kind) throws JMSException {
        try (var session = session(client)) {
            var message = kind.make(session);
            message.setStringProperty("colour", "blue");
            message.setIntProperty("size", 5);
            message.setJMSCorrelationID("correlated");
            message.setJMSType("a type");
            var producer = session.createProducer(session.createQueue(queue));
            // The body of a large message is stored in a file, and the broker modifies a copy of a non-persistent
            // message.
            producer.setDeliveryMode(kind == Kind.LARGE_TEXT ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT);
            producer.send(message);
        }
    }

    private static Message receive(Client client, String queue) throws JMSException {
        try (var session = session(client);
                var consumer = session.createConsumer(session.createQueue(queue), "colour = 'blue'")) {
            var message = consumer.receive(PATIENCE);
            assertThat(message).as(queue).isNotNull();
            assertThat(message.getStringProperty("colour")).isEqualTo("blue");
            assertThat(message.getIntProperty("size")).isEqualTo(5);
            assertThat(message.getJMSCorrelationID()).isEqualTo("correlated");
            assertThat(message.getJMSType()).isEqualTo("a type");
            return message;
        }
    }

    private static ReceivedMessage receiveOverCmq(String queue) {
        var message = cmq.receiveMessage(queue, Duration.ofSeconds(10)).join().orElseThrow();
        cmq.deleteMessage(queue, message.receiptHandle()).join();
        return message;
    }

    @ParameterizedTest
    @CsvSource({"CLASSIC, CORE", "CLASSIC, AMQP", "CORE, CLASSIC", "AMQP, CLASSIC"})
    void replyIsCorrelatedByRequestMessageId(Client asking, Client answering) throws Exception {
        try (var asker = session(asking);
                var answerer = session(answering)) {
            var name = name("questions");
            var replies = asker.createTemporaryQueue();
            var request = asker.createTextMessage("question");
            request.setJMSReplyTo(replies);
            asker.createProducer(asker.createQueue(name)).send(request);

            var received = answerer.createConsumer(answerer.createQueue(name)).receive(PATIENCE);
            var reply = answerer.createTextMessage("answer");
            reply.setJMSCorrelationID(received.getJMSMessageID());
            answerer.createProducer(null).send(received.getJMSReplyTo(), reply);

            var answer = asker.createConsumer(replies).receive(PATIENCE);
            assertThat(answer).isNotNull();
            assertThat(answer.getJMSCorrelationID()).isEqualTo(request.getJMSMessageID());
        }
    }

    @Test
    void classicClientRespectsCmqLeasesAndDelays() throws Exception {
        var queue = name("leased");
        cmq.createQueue(queue, Map.of("visibilityTimeout", "2")).join();
        cmq.sendMessage(queue, "leased", Duration.ZERO).join();
        var leased = cmq.receiveMessage(queue, Duration.ofSeconds(5)).join().orElseThrow();
        cmq.sendMessage(queue, "free", Duration.ZERO).join();
        cmq.sendMessage(queue, "delayed", Duration.ofSeconds(3)).join();

        try (var session = session(Client.CLASSIC)) {
            var to = session.createQueue(queue);
            var seen = new ArrayList<String>();
            for (Object message :
                    Collections.list((Enumeration<?>) session.createBrowser(to).getEnumeration())) {
                seen.add(((TextMessage) message).getText());
            }
            assertThat(seen).containsExactly("free");
            var consumer = session.createConsumer(to);
            for (var expected : List.of("free", leased.body(), "delayed")) {
                var message = (TextMessage) consumer.receive(PATIENCE);
                assertThat(message.getText()).isEqualTo(expected);
            }
        }
    }

    @Test
    void messageRejectedByClassicClientGoesToQueuesDeadLetterQueue() throws Exception {
        var queue = name("source");
        var dead = name("dead");
        cmq.createQueue(dead, Map.of()).join();
        cmq.createQueue(queue, Map.of("deadLetterQueueName", dead, "policy", "0", "maxReceiveCount", "10"))
                .join();
        cmq.sendMessage(queue, "poison", Duration.ZERO).join();

        try (var impatient = NODE.classic(
                        "jms.redeliveryPolicy.maximumRedeliveries=1&jms.redeliveryPolicy.initialRedeliveryDelay=1");
                var session = impatient.createSession(Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < 2; i++) {
                assertThat(consumer.receive(PATIENCE)).isNotNull();
                session.rollback();
            }
            assertThat(consumer.receive(MOMENT)).isNull();
        }

        var letter = receiveOverCmq(dead);
        assertThat(letter.body()).isEqualTo("poison");
        assertThat(letter.deadLetterSource()).isEqualTo(queue);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 1", "1, 2, 1"})
    void onlyMessagesSeenByApplicationCountAsDelivered(int received, int first, int second) throws Exception {
        var queue = name("attempts");
        cmq.createQueue(queue, Map.of()).join();
        cmq.sendMessage(queue, "one", Duration.ZERO).join();
        cmq.sendMessage(queue, "two", Duration.ZERO).join();
        try (var connection = NODE.classic("")) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue(queue));
            // All messages have been prefetched.
            await().until(() -> cmq.queueAttributes(queue).join().activeMessages() == 0);
            for (int i = 0; i < received; i++) {
                assertThat(consumer.receive(PATIENCE)).isNotNull();
            }
        }

        assertThat(receiveOverCmq(queue).dequeueCount()).isEqualTo(first);
        assertThat(receiveOverCmq(queue).dequeueCount()).isEqualTo(second);
    }
}
