/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Page;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.Tags;
import io.quorummq.core.topic.TopicName;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that all protocols share a topic. Every publisher reaches every subscriber, and a queue of the same name stays
 * separate.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossProtocolTopicTest {
    private TestEngine engine;
    private ProtocolTestClients clients;
    private TestTopics topics;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.with(home, TestEngine.PAGING + """
                </address-setting>
                <address-setting match="taken">
                  <send-to-dla-on-no-route>true</send-to-dla-on-no-route>""");
        clients = new ProtocolTestClients(engine);
        topics = new TestTopics(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    /** Publishes a text message with the given tags over the given protocol. */
    private void publish(Protocol protocol, String topic, String text, String tags) throws JMSException {
        if (protocol == Protocol.CMQ) {
            topics.publish(topic, text, tags.split(","));
            return;
        }
        try (var session = clients.session(protocol);
                var producer = session.createProducer(session.createTopic(topic))) {
            var message = session.createTextMessage(text);
            message.setStringProperty("CMQ_TAGS", tags);
            producer.send(message);
        }
    }

    private static List<String> texts(MessageConsumer consumer, int expected) throws JMSException {
        var texts = new ArrayList<String>();
        for (var message = consumer.receive(10_000);
                message != null;
                message = consumer.receive(texts.size() < expected ? 10_000 : 100)) {
            texts.add(((TextMessage) message).getText());
        }
        return texts;
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void noLocalSubscribersMissOnlyTheirOwnMessages(Protocol protocol) throws Exception {
        var name = "no-local-" + protocol;
        topics.create(name);
        try (var connection = protocol == Protocol.CORE ? engine.core(name) : engine.amqp(name)) {
            var session = connection.createSession();
            var topic = session.createTopic(name);
            var subscribers = List.of(
                    session.createConsumer(topic, null, true),
                    session.createDurableConsumer(topic, "durable", null, true));

            session.createProducer(topic).send(session.createTextMessage("own"));
            for (var publisher : Protocol.values()) {
                publish(publisher, name, publisher.name(), "tag");
            }

            for (var subscriber : subscribers) {
                assertThat(texts(subscriber, 3)).containsExactly("CMQ", "CORE", "AMQP");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void publishOverAnyProtocolReachesEverySubscriber(Protocol protocol) throws Exception {
        var name = "shared-" + protocol;
        topics.create(name);
        engine.create("sink-" + protocol, QueueAttributes.DEFAULT);
        topics.subscribe(name, "apples", "sink-" + protocol, "apple");
        var pushed = topics.subscribeHttp(name, "hook");
        try (var core = engine.core("core-" + protocol);
                var amqp = engine.amqp("amqp-" + protocol)) {
            var coreSession = core.createSession(Session.AUTO_ACKNOWLEDGE);
            var amqpSession = amqp.createSession(Session.AUTO_ACKNOWLEDGE);
            var durable = coreSession.createDurableSubscriber(coreSession.createTopic(name), "all");
            var shared = amqpSession.createSharedConsumer(
                    amqpSession.createTopic(name), "some", "CMQ_TAGS LIKE '%,apple' OR CMQ_TAGS = 'apple'");

            publish(protocol, name, "fruit", "imac,apple");
            publish(protocol, name, "other", "pineapple");

            assertThat(texts(durable, 2)).containsExactly("fruit", "other");
            assertThat(texts(shared, 1)).containsExactly("fruit");
            assertThat(engine.take("sink-" + protocol, 1)).containsExactly("fruit");
            assertThat(topics.pendingBodies(pushed)).containsExactly("fruit", "other");
        }
    }

    @ParameterizedTest
    @EnumSource
    void queueAndTopicWithSameNameStaySeparate(Protocol protocol) throws Exception {
        var name = "both-" + protocol;
        engine.create(name, QueueAttributes.DEFAULT);
        engine.create("copies-" + protocol, QueueAttributes.DEFAULT);
        topics.create(name);
        topics.subscribe(name, "elsewhere", "copies-" + protocol);

        clients.send(protocol, name, "to the queue");
        publish(protocol, name, "to the topic", "any");

        assertThat(engine.take("copies-" + protocol, 1)).containsExactly("to the topic");
        assertThat(engine.take(name, 1)).containsExactly("to the queue");

        topics.subscribe(name, "itself", name);
        publish(protocol, name, "round", "any");
        assertThat(engine.take(name, 1)).containsExactly("round");
        assertThat(engine.take("copies-" + protocol, 1)).containsExactly("round");
    }

    @Test
    void messageRoutedOnlyToQueueSubscriptionsIsNotDeadLettered() throws Exception {
        topics.create("taken");
        engine.create("copies", QueueAttributes.DEFAULT);
        topics.subscribe("taken", "a", "copies");

        for (var protocol : Protocol.values()) {
            publish(protocol, "taken", protocol.name(), "any");
        }

        assertThat(engine.take("copies", 3)).containsExactly("CMQ", "CORE", "AMQP");
        assertThat(engine.counts("DLQ").active()).isZero();
    }

    /**
     * Tests a plain AMQP publisher, for which only the link identifies the destination as a topic and the messages do
     * not.
     */
    @Test
    void plainAmqpPublisherReachesSubscriptions() throws Exception {
        engine.create("plain", QueueAttributes.DEFAULT);
        engine.create("plain-copies", QueueAttributes.DEFAULT);
        topics.create("plain");
        topics.subscribe("plain", "to-copies", "plain-copies");
        var options = new SenderOptions();
        options.targetOptions().capabilities("topic");
        try (var client = new AmqpClient(engine);
                var sender = client.connection().openSender("plain", options)) {
            sender.send(Message.create("for the topic")).awaitAccepted(10, TimeUnit.SECONDS);
            assertThat(client.send("plain", Message.create("for the queue")).isAccepted())
                    .isTrue();
        }
        assertThat(engine.take("plain-copies", 1)).containsExactly("for the topic");
        assertThat(engine.take("plain", 1)).containsExactly("for the queue");
    }

    @ParameterizedTest
    @EnumSource
    void fullQueueRejectsPublishAndErrorNamesTheQueue(Protocol protocol) throws Exception {
        var name = "filling-" + protocol;
        topics.create(name);
        engine.create("room-" + protocol, QueueAttributes.DEFAULT);
        engine.create("full-" + protocol, TestQueueAttributes.maxMessages(1));
        topics.subscribe(name, "a", "room-" + protocol);
        topics.subscribe(name, "b", "full-" + protocol, "tight");
        publish(protocol, name, "first", "tight");
        await().until(() -> engine.counts("full-" + protocol).active() == 1);

        assertThatThrownBy(() -> publish(protocol, name, "second", "tight")).hasMessageContaining("full-" + protocol);
        publish(protocol, name, "third", "loose");

        assertThat(engine.take("room-" + protocol, 2)).containsExactly("first", "third");
        assertThat(engine.counts("full-" + protocol).active()).isEqualTo(1);
    }

    @Test
    void batchIsPublishedAtomically() throws Exception {
        topics.create("batches");
        engine.create("narrow", TestQueueAttributes.maxMessages(1));
        engine.create("wide", QueueAttributes.DEFAULT);
        topics.subscribe("batches", "a", "wide");
        topics.subscribe("batches", "b", "narrow");
        var two = List.of(
                new PublishedMessage("one", Tags.NONE, Optional.empty()),
                new PublishedMessage("two", Tags.NONE, Optional.empty()));

        assertThatThrownBy(() -> now(topics.domain().publish(new TopicName("batches"), two)))
                .hasMessageContaining("narrow");
        assertThat(engine.counts("wide").active()).isZero();
        now(topics.domain().unsubscribe(new TopicName("batches"), new SubscriptionName("b")));
        now(topics.domain().publish(new TopicName("batches"), two));

        assertThat(engine.take("wide", 2)).containsExactly("one", "two");
    }

    @Test
    void jmsTransactionPublishesAtomically() throws Exception {
        topics.create("transacted");
        engine.create("committed", QueueAttributes.DEFAULT);
        topics.subscribe("transacted", "a", "committed");
        try (var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createTopic("transacted"))) {
            producer.send(session.createTextMessage("rolled back"));
            session.rollback();
            producer.send(session.createTextMessage("one"));
            producer.send(session.createTextMessage("two"));
            session.commit();
        }
        assertThat(engine.take("committed", 2)).containsExactly("one", "two");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void sameDuplicateIdInTwoTopicsYieldsTwoMessages(Protocol protocol) throws Exception {
        var sink = "twice-" + protocol;
        engine.create(sink, QueueAttributes.DEFAULT);
        for (var topic : new String[] {"left-", "right-"}) {
            topics.create(topic + protocol);
            topics.subscribe(topic + protocol, "a", sink);
            try (var session = clients.session(protocol);
                    var producer = session.createProducer(session.createTopic(topic + protocol))) {
                var message = session.createTextMessage(topic);
                message.setStringProperty("_AMQ_DUPL_ID", "same");
                producer.send(message);
                producer.send(message);
            }
        }
        assertThat(engine.take(sink, 2)).containsExactly("left-", "right-");
    }

    @Test
    void subscriptionIsDeletedWithItsQueueUnlessQueueIsAutoDeleted() throws Exception {
        var topic = topics.create("sources").name();
        engine.create("deleted", QueueAttributes.DEFAULT);
        clients.send(Protocol.CORE, "unused", "makes the queue");
        assertThat(clients.receive(Protocol.CORE, "unused")).isEqualTo("makes the queue");
        topics.subscribe("sources", "to-deleted", "deleted");
        topics.subscribe("sources", "to-unused", "unused");
        engine.create("forced", QueueAttributes.DEFAULT);
        topics.subscribe("sources", "to-forced", "forced");

        now(engine.broker().delete(engine.find("deleted")));
        var server = engine.server();
        server.removeAddressInfo(SimpleString.of("forced"), null, true);
        server.locateQueue("unused").setSwept(true);
        server.destroyQueue(SimpleString.of("unused"), null, true, false, false);
        topics.publish("sources", "still");

        assertThat(topics.domain()
                        .subscriptions(topic, new Page.Query("", 0, 50))
                        .items())
                .extracting(subscription -> subscription.name().value())
                .containsExactly("to-unused");
        assertThat(engine.take("unused", 1)).containsExactly("still");
        assertThat(engine.broker().find(new QueueName("deleted"))).isEmpty();
        assertThat(engine.broker().find(new QueueName("forced"))).isEmpty();
    }

    @Test
    void queueAndTopicWithSameNameAreDeletedIndependently() throws Exception {
        engine.create("twins", QueueAttributes.DEFAULT);
        var topic = topics.create("twins");
        engine.sendTo("twins", "kept", Duration.ZERO);
        now(topics.domain().delete(topic.name()));
        assertThat(engine.take("twins", 1)).containsExactly("kept");

        topics.create("twins");
        now(engine.broker().delete(engine.find("twins")));
        assertThat(topics.domain().get(topic.name()).name()).isEqualTo(topic.name());
        now(topics.domain().delete(topic.name()));
        assertThat(engine.server().getAddressInfo(SimpleString.of("twins"))).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void delayedPublishWaitsInEverySubscription(Protocol protocol) throws Exception {
        var name = "later-" + protocol;
        topics.create(name);
        engine.create("due-" + protocol, QueueAttributes.DEFAULT);
        topics.subscribe(name, "a", "due-" + protocol);
        var pushed = topics.subscribeHttp(name, "hook");
        try (var session = clients.session(protocol);
                var producer = session.createProducer(session.createTopic(name))) {
            producer.setDeliveryDelay(1500);
            producer.send(session.createTextMessage("in time"));
        }
        assertThat(topics.pendingBodies(pushed)).isEmpty();
        assertThat(engine.take("due-" + protocol, 1)).containsExactly("in time");
        await().untilAsserted(() -> assertThat(topics.pendingBodies(pushed)).containsExactly("in time"));
    }

    /** Tests messages that are sent as non-persistent, which is the default in AMQP. */
    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void nonPersistentMessageIsStoredDurablyForCmqSubscriptions(Protocol protocol) throws Exception {
        var name = "light-" + protocol;
        topics.create(name);
        engine.create("stored-" + protocol, TestQueueAttributes.maxMessageBytes(1 << 20));
        topics.subscribe(name, "a", "stored-" + protocol);
        var pushed = topics.subscribeHttp(name, "hook");
        for (var text : new String[] {"short", "x".repeat(300 << 10)}) {
            try (var session = clients.session(protocol);
                    var producer = session.createProducer(session.createTopic(name))) {
                producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
                producer.send(session.createTextMessage(text));
            }
        }
        await().until(() -> topics.pendingBodies(pushed).size() == 2);
        clients.close();

        engine.restart();
        clients = new ProtocolTestClients(engine);

        assertThat(engine.take("stored-" + protocol, 2)).containsExactly("short", "x".repeat(300 << 10));
        assertThat(topics.pendingBodies(pushed)).containsExactly("short", "x".repeat(300 << 10));
    }

    @Test
    void publishWithoutMatchingSubscriberIsRejected() {
        topics.create("void");
        assertThatThrownBy(() -> topics.publish("void", "text")).hasMessageContaining("topic has no subscription");

        engine.create("picky", QueueAttributes.DEFAULT);
        topics.subscribe("void", "a", "picky", "this");
        assertThatThrownBy(() -> topics.publish("void", "text", "that"))
                .hasMessageContaining("no bindingKey or filterTag");
    }
}
