/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a queue and a topic with the same name are independent, each with its own messages and limits. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueueAndTopicTest {
    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    @ParameterizedTest
    @EnumSource
    void queueMessageIsNotDeliveredToTopicSubscribers(Protocol protocol) throws Exception {
        var name = "news-" + protocol;
        try (var subscriber = subscriber(Protocol.CORE, "reader-" + protocol)) {
            var session = subscriber.createSession(Session.AUTO_ACKNOWLEDGE);
            var subscription = session.createDurableSubscriber(session.createTopic(name), "all");
            engine.create(name, QueueAttributes.DEFAULT);

            clients.send(protocol, name, "for the queue");
            publish(Protocol.CORE, name, "by core");
            publish(Protocol.AMQP, name, "by AMQP");

            assertThat(texts(subscription, 2)).containsExactly("by core", "by AMQP");
            assertThat(engine.take(name, 1)).containsExactly("for the queue");
            assertThat(engine.counts(name).active()).isZero();
        }
    }

    private Connection subscriber(Protocol protocol, String clientId) throws JMSException {
        return protocol == Protocol.CORE ? engine.core(clientId) : engine.amqp(clientId);
    }

    private void publish(Protocol protocol, String topic, String text) throws JMSException {
        try (var session = clients.session(protocol)) {
            send(session, session.createTopic(topic), text);
        }
    }

    private static void send(Session session, Destination destination, String text) throws JMSException {
        try (var producer = session.createProducer(destination)) {
            producer.send(session.createTextMessage(text));
        }
    }

    private static List<String> texts(MessageConsumer consumer, int expected) throws JMSException {
        var texts = new ArrayList<String>();
        for (var message = consumer.receive(10_000); message != null; message = consumer.receive(200)) {
            texts.add(((TextMessage) message).getText());
        }
        assertThat(texts).hasSize(expected);
        return texts;
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void queueLimitsDoNotApplyToTopicPublishers(Protocol protocol) throws Exception {
        var name = "feed-" + protocol;
        try (var subscriber = subscriber(protocol, "reader-of-" + name)) {
            var session = subscriber.createSession(Session.AUTO_ACKNOWLEDGE);
            var subscription = session.createDurableSubscriber(session.createTopic(name), "all");
            engine.create(name, TestQueueAttributes.visibility(Duration.ofSeconds(30)));
            var large = "x".repeat(100 << 10);

            publish(protocol, name, large);

            assertThat(texts(subscription, 1)).containsExactly(large);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void queueAndTopicCanBeCreatedInEitherOrder(Protocol protocol) throws Exception {
        var queueFirst = "queue-first-" + protocol;
        clients.send(protocol, queueFirst, "for the queue");
        publish(protocol, queueFirst, "for nobody");
        assertThat(clients.receive(Protocol.CMQ, queueFirst)).isEqualTo("for the queue");

        var topicFirst = "topic-first-" + protocol;
        publish(protocol, topicFirst, "for nobody");
        clients.send(protocol, topicFirst, "for the queue");
        assertThat(clients.receive(protocol, topicFirst)).isEqualTo("for the queue");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void consumersCanUseQueueAndTopicInEitherOrder(Protocol protocol) throws Exception {
        var name = "queue-then-topic-" + protocol;
        clients.send(protocol, name, "for the queue");
        try (var subscriber = subscriber(protocol, "reader-of-" + name)) {
            var session = subscriber.createSession(Session.AUTO_ACKNOWLEDGE);
            var subscription = session.createDurableSubscriber(session.createTopic(name), "all");
            publish(protocol, name, "for the topic");
            assertThat(texts(subscription, 1)).containsExactly("for the topic");

            var reverse = "topic-then-queue-" + protocol;
            session.createConsumer(session.createTopic(reverse));
            assertThat(clients.isEmpty(protocol, reverse)).isTrue();
            clients.send(protocol, reverse, "for the queue");
            assertThat(clients.receive(protocol, reverse)).isEqualTo("for the queue");
        }
        assertThat(clients.receive(protocol, name)).isEqualTo("for the queue");
    }

    /** STOMP clients and users of Artemis' core API can send messages without a routing type. */
    @Test
    void messageWithoutRoutingTypeGoesToQueue() throws Exception {
        var name = "undecided";
        try (var subscriber = engine.core("reader-of-" + name);
                var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + engine.port());
                var factory = locator.createSessionFactory();
                var core = factory.createSession(
                        TestEngine.CREDENTIAL.secretId(),
                        TestEngine.CREDENTIAL.secretKey(),
                        false,
                        true,
                        true,
                        false,
                        0)) {
            var session = subscriber.createSession(Session.AUTO_ACKNOWLEDGE);
            var subscription = session.createDurableSubscriber(session.createTopic(name), "all");
            core.createProducer(name).send(core.createMessage(true));
            assertThat(subscription.receive(10_000)).isNotNull();

            engine.create(name, QueueAttributes.DEFAULT);
            core.createProducer(name).send(core.createMessage(true));

            await().until(() -> engine.counts(name).active() == 1);
            assertThat(subscription.receive(200)).isNull();
        }
    }

    /** The messages of a plain AMQP publisher have no routing type, but its link does. */
    @Test
    void queueLimitsDoNotApplyToPlainAmqpTopicPublisher() throws Exception {
        var name = "plain-feed";
        try (var subscriber = engine.amqp("reader-of-" + name);
                var client = new AmqpClient(engine)) {
            var session = subscriber.createSession(Session.AUTO_ACKNOWLEDGE);
            var subscription = session.createDurableSubscriber(session.createTopic(name), "all");
            engine.create(name, QueueAttributes.DEFAULT);
            var options = new SenderOptions();
            options.targetOptions().capabilities("topic");
            var large = "x".repeat(100 << 10);

            try (var sender = client.connection().openSender(name, options)) {
                sender.send(Message.create(large)).awaitAccepted(10, TimeUnit.SECONDS);
            }
            assertThat(client.send(name, Message.create(large)).isAccepted()).isFalse();

            assertThat(texts(subscription, 1)).containsExactly(large);
            assertThat(engine.counts(name).active()).isZero();
        }
    }
}
