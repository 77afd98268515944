/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.jms.QuorumMqConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.apache.activemq.command.KeepAliveInfo;
import org.apache.activemq.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the features used by ActiveMQ Classic applications work over OpenWire. */
final class OpenWireTest {
    private static final long PATIENCE = 10_000;
    private static final long MOMENT = 200;

    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static int names;

    private Connection connection;

    @BeforeEach
    void connect() throws Exception {
        connection = NODE.classic("");
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
    }

    private static String name(String kind) {
        return kind + "-" + ++names;
    }

    private static String text(Message message) throws Exception {
        assertThat(message).isInstanceOf(TextMessage.class);
        return ((TextMessage) message).getText();
    }

    private static List<String> drain(MessageConsumer consumer) throws Exception {
        var drained = new ArrayList<String>();
        for (var message = consumer.receive(5 * MOMENT); message != null; message = consumer.receive(MOMENT)) {
            drained.add(text(message));
        }
        return drained;
    }

    private void send(Destination to, String... bodies) throws Exception {
        try (var session = connection.createSession();
                var producer = session.createProducer(to)) {
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
        }
    }

    @Test
    void wrongKeyIsRejected() {
        var factory = ClassicClient.at("tcp://127.0.0.1:" + NODE.port());

        assertThatThrownBy(() -> factory.createConnection(SharedOpenWireNode.CREDENTIAL.secretId(), "wrong")
                        .start())
                .isInstanceOf(JMSSecurityException.class);
    }

    @Test
    void heartbeatBeforeTheFirstUseKeepsTheConnection() throws Exception {
        var credential = SharedOpenWireNode.CREDENTIAL;
        try (var idle = ClassicClient.at("tcp://127.0.0.1:" + NODE.port())
                .createConnection(credential.secretId(), credential.secretKey())) {
            var classic = JmsNamespaceProxy.of(idle);
            ((Transport) classic.getClass().getMethod("getTransport").invoke(classic)).oneway(new KeepAliveInfo());
            idle.start();

            assertThat(idle.createSession().createTemporaryQueue().getQueueName())
                    .isNotEmpty();
        }
    }

    @Test
    void queueKeepsPrioritiesAndOrder() throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("prioritized"));
        var producer = session.createProducer(queue);
        for (var priority : List.of(0, 9, 4, 9, 0)) {
            producer.setPriority(priority);
            producer.send(session.createTextMessage("priority " + priority));
        }

        assertThat(drain(session.createConsumer(queue)))
                .containsExactly("priority 9", "priority 9", "priority 4", "priority 0", "priority 0");
    }

    @Test
    void selectorConsumesMatchingMessagesAndLeavesOthers() throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("selected"));
        var producer = session.createProducer(queue);
        for (int i = 0; i < 6; i++) {
            var message = session.createTextMessage("number " + i);
            message.setIntProperty("number", i);
            producer.send(message);
        }

        try (var odd = session.createConsumer(queue, "number = 1 OR number > 3")) {
            assertThat(drain(odd)).containsExactly("number 1", "number 4", "number 5");
        }
        assertThat(drain(session.createConsumer(queue))).containsExactly("number 0", "number 2", "number 3");
    }

    @Test
    void everySubscriberOfATopicGetsEveryMessage() throws Exception {
        var session = connection.createSession();
        var topic = session.createTopic(name("topic"));
        var one = session.createConsumer(topic);
        var two = session.createConsumer(topic);

        send(topic, "news");

        assertThat(text(one.receive(PATIENCE))).isEqualTo("news");
        assertThat(text(two.receive(PATIENCE))).isEqualTo("news");
    }

    @Test
    void durableSubscriptionKeepsMessagesForAnAbsentSubscriber() throws Exception {
        var topicName = name("topic");
        try (var subscriber = NODE.classic("jms.clientID=absent")) {
            var session = subscriber.createSession();
            session.createDurableSubscriber(session.createTopic(topicName), "news")
                    .close();
        }
        send(connection.createSession().createTopic(topicName), "missed");

        try (var subscriber = NODE.classic("jms.clientID=absent")) {
            var session = subscriber.createSession();
            var again = session.createDurableSubscriber(session.createTopic(topicName), "news");
            assertThat(drain(again)).containsExactly("missed");
            again.close();
            session.unsubscribe("news");
        }
    }

    @Test
    void unsubscribeDoesNotDeleteQueueWithSameName() throws Exception {
        try (var shop = NODE.classic("jms.clientID=shop")) {
            var session = shop.createSession();
            var queue = session.createQueue("shop.orders");
            send(queue, "order");

            assertThatThrownBy(() -> session.unsubscribe("orders"))
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("shop.orders is a queue, not a subscription");

            assertThat(drain(session.createConsumer(queue))).containsExactly("order");
        }
    }

    @Test
    void virtualTopicHasOneQueuePerConsumerGroup() throws Exception {
        var session = connection.createSession();
        var name = "VirtualTopic." + name("orders");
        var billing = session.createConsumer(session.createQueue("Consumer.billing." + name));
        var billing2 = session.createConsumer(session.createQueue("Consumer.billing." + name));
        session.createConsumer(session.createQueue("Consumer.stock." + name)).close();

        send(session.createTopic(name), "one", "two");

        var billed = new ArrayList<>(drain(billing));
        billed.addAll(drain(billing2));
        assertThat(billed).containsExactlyInAnyOrder("one", "two");
        assertThat(drain(session.createConsumer(session.createQueue("Consumer.stock." + name))))
                .containsExactly("one", "two");
    }

    @Test
    void requestReplyWorksOverTemporaryQueue() throws Exception {
        var session = connection.createSession();
        var requests = session.createQueue(name("requests"));
        var replies = session.createTemporaryQueue();
        var request = session.createTextMessage("question");
        request.setJMSReplyTo(replies);
        session.createProducer(requests).send(request);

        try (var other = NODE.classic("")) {
            var server = other.createSession();
            var received = server.createConsumer(requests).receive(PATIENCE);
            var reply = server.createTextMessage("answer to " + text(received));
            reply.setJMSCorrelationID(received.getJMSMessageID());
            server.createProducer(null).send(received.getJMSReplyTo(), reply);
        }

        var consumer = session.createConsumer(replies);
        var answer = consumer.receive(PATIENCE);
        assertThat(text(answer)).isEqualTo("answer to question");
        assertThat(answer.getJMSCorrelationID()).isEqualTo(request.getJMSMessageID());
        consumer.close();
        replies.delete();
    }

    @Test
    void rollbackUndoesSendsAndReceivesAndCommitKeepsThem() throws Exception {
        var session = connection.createSession(Session.SESSION_TRANSACTED);
        var in = session.createQueue(name("in"));
        var out = session.createQueue(name("out"));
        send(in, "work");
        var consumer = session.createConsumer(in);
        var producer = session.createProducer(out);

        consumer.receive(PATIENCE);
        producer.send(session.createTextMessage("result"));
        session.rollback();
        var again = consumer.receive(PATIENCE);
        assertThat(text(again)).isEqualTo("work");
        assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        producer.send(session.createTextMessage("result"));
        session.commit();

        assertThat(consumer.receive(MOMENT)).isNull();
        assertThat(drain(connection.createSession().createConsumer(out))).containsExactly("result");
    }

    @ParameterizedTest
    @ValueSource(strings = {"session", "connection", "socket"})
    void receivedMessagesAreFlaggedAndPrefetchedOnesAreNot(String closed) throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("flagged"));
        send(queue, "a", "b", "c");
        var other = NODE.classic("");
        var holding = other.createSession(Session.CLIENT_ACKNOWLEDGE);
        var held = holding.createConsumer(queue);
        assertThat(text(held.receive(PATIENCE))).isEqualTo("a");
        assertThat(text(held.receive(PATIENCE))).isEqualTo("b");

        if (closed.equals("socket")) {
            assertThat(text(held.receive(PATIENCE))).isEqualTo("c");
            var classic = JmsNamespaceProxy.of(other);
            ((Transport) classic.getClass().getMethod("getTransport").invoke(classic)).stop();
        } else {
            if (closed.equals("session")) {
                holding.close();
            }
            other.close();
        }

        var consumer = session.createConsumer(queue);
        for (var received = 0; received < 3; received++) {
            var message = consumer.receive(PATIENCE);
            assertThat(message.getJMSRedelivered())
                    .as(text(message))
                    .isEqualTo(closed.equals("socket") || !text(message).equals("c"));
        }
    }

    @Test
    void flagAloneDoesNotExceedTheRedeliveryLimitOfTheClient() throws Exception {
        var queue = connection.createSession().createQueue(name("limited"));
        var bodies = List.of("b", "c".repeat(300_000));
        send(queue, "attempted", bodies.get(0), bodies.get(1));
        try (var holding = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            var held = holding.createConsumer(queue);
            for (var received = 0; received < 3; received++) {
                assertThat(held.receive(PATIENCE)).isNotNull();
            }
        }
        try (var session = connection.createSession()) {
            assertThat(text(session.createConsumer(queue).receive(PATIENCE))).isEqualTo("attempted");
        }

        try (var limited = NODE.classic("jms.redeliveryPolicy.maximumRedeliveries=0")) {
            var session = limited.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(queue);
            for (var body : bodies) {
                var message = consumer.receive(PATIENCE);
                assertThat(text(message)).isEqualTo(body);
                assertThat(message.getJMSRedelivered()).isTrue();
                session.commit();
            }
        }
    }

    @Test
    void idempotentSendOfTheAdapterKeepsItsIdAndCanBeSentBackByEachLibrary() throws Exception {
        var name = name("retried");
        var login = SharedOpenWireNode.CREDENTIAL;
        var url = "quorummq://127.0.0.1:" + NODE.port()
                + "?idempotentSends=true&amqp.idleTimeout=120000&jms.connectTimeout=120000";
        try (var adapter = new QuorumMqConnectionFactory(url).createContext(login.secretId(), login.secretKey());
                var core = NODE.core();
                var amqp = NODE.amqp()) {
            for (var library : List.of(core, amqp, connection)) {
                adapter.createProducer().send(adapter.createQueue(name), "a");
                try (var session = library.createSession()) {
                    var consumer = session.createConsumer(session.createQueue(name));
                    var received = consumer.receive(PATIENCE);
                    assertThat(received.propertyExists("_AMQ_DUPL_ID")).isEqualTo(library != connection);

                    session.createProducer(session.createQueue(name)).send(received);

                    assertThat(text(consumer.receive(PATIENCE))).isEqualTo("a");
                }
            }
        }
    }

    /** The first delivery of a queue waits for a journal record. */
    @Test
    void firstPullFromAQueueFindsItsMessage() throws Exception {
        try (var pulling = NODE.classic("jms.prefetchPolicy.all=0")) {
            var session = pulling.createSession();
            for (var round = 0; round < 5; round++) {
                var queue = session.createQueue(name("pulled"));
                send(queue, "a");

                assertThat(text(session.createConsumer(queue).receiveNoWait())).isEqualTo("a");
            }
        }
    }

    @Test
    void messageRolledBackTooOftenIsDeadLettered() throws Exception {
        try (var impatient = NODE.classic(
                "jms.redeliveryPolicy.maximumRedeliveries=2&jms.redeliveryPolicy.initialRedeliveryDelay=1")) {
            var session = impatient.createSession(Session.SESSION_TRANSACTED);
            var queue = session.createQueue(name("poisoned"));
            send(queue, "poison " + queue.getQueueName());
            var consumer = session.createConsumer(queue);
            for (int i = 0; i < 3; i++) {
                assertThat(consumer.receive(PATIENCE)).as("attempt " + i).isNotNull();
                session.rollback();
            }
            assertThat(consumer.receive(MOMENT)).isNull();

            var dead = connection.createSession();
            // Other tests use the dead-letter queue of this node at the same time.
            var own = "_AMQ_ORIG_QUEUE = '" + queue.getQueueName() + "'";
            assertThat(drain(dead.createConsumer(dead.createQueue("DLQ"), own)))
                    .containsExactly("poison " + queue.getQueueName());
        }
    }

    @Test
    void browserShowsMessagesWithoutConsumingThem() throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("browsed"));
        send(queue, "one", "two");

        var seen = new ArrayList<String>();
        for (Object message :
                Collections.list((Enumeration<?>) session.createBrowser(queue).getEnumeration())) {
            seen.add(text((Message) message));
        }

        assertThat(seen).containsExactly("one", "two");
        assertThat(drain(session.createConsumer(queue))).containsExactly("one", "two");
    }

    @Test
    void unacknowledgedMessagesAreRedeliveredWhenSessionCloses() throws Exception {
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        var queue = session.createQueue(name("unacknowledged"));
        send(queue, "one", "two", "three");
        var consumer = session.createConsumer(queue);
        consumer.receive(PATIENCE).acknowledge();
        assertThat(text(consumer.receive(PATIENCE))).isEqualTo("two");
        session.close();

        assertThat(drain(connection.createSession().createConsumer(queue))).containsExactly("two", "three");
    }

    @Test
    void delayedMessageIsDeliveredWhenDue() throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("delayed"));
        var message = session.createTextMessage("later");
        message.setLongProperty("AMQ_SCHEDULED_DELAY", 1500);
        var sent = System.nanoTime();
        session.createProducer(queue).send(message);

        assertThat(text(session.createConsumer(queue).receive(PATIENCE))).isEqualTo("later");
        assertThat(System.nanoTime() - sent).isGreaterThan(1_400_000_000L);
    }

    @Test
    void recurringScheduleIsRejected() throws Exception {
        var session = connection.createSession();
        var queue = session.createQueue(name("repeated"));
        var message = session.createTextMessage("again and again");
        message.setStringProperty("AMQ_SCHEDULED_CRON", "0 * * * *");

        assertThatThrownBy(() -> session.createProducer(queue).send(message))
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("AMQ_SCHEDULED_CRON");
    }

    @Test
    void consumerOfTheHighestPriorityGetsTheMessages() throws Exception {
        var session = connection.createSession();
        var name = name("preferred");
        session.createConsumer(session.createQueue(name));
        var preferred = session.createConsumer(session.createQueue(name + "?consumer.priority=10"));

        send(session.createQueue(name), "a", "b");

        assertThat(text(preferred.receive(PATIENCE))).isEqualTo("a");
        assertThat(text(preferred.receive(PATIENCE))).isEqualTo("b");
    }

    @Test
    void oldestExclusiveConsumerGetsAllMessagesUntilItCloses() throws Exception {
        var session = connection.createSession();
        var name = name("exclusive");
        var queue = session.createQueue(name);
        var exclusive = session.createQueue(name + "?consumer.exclusive=true&consumer.prefetchSize=1");
        try (var other = NODE.amqp()) {
            var ordinary = other.createSession().createConsumer(queue);
            var consumers = List.of(session.createConsumer(exclusive), session.createConsumer(exclusive));

            for (var owner : consumers) {
                send(queue, "a", "b", "c", "d");
                for (var body : List.of("a", "b", "c", "d")) {
                    assertThat(text(owner.receive(PATIENCE))).isEqualTo(body);
                }
                owner.close();
            }

            send(queue, "shared");
            assertThat(text(ordinary.receive(PATIENCE))).isEqualTo("shared");
        }
    }
}
