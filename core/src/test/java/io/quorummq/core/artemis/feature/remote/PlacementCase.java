/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** One case of {@link QueuePlacementTest}. Its client is served by shard 0, and its queue has a name that no other case uses. */
final class PlacementCase {
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final Credential SENDER = new Credential("sender", "key").withRoles(Set.of("sender"));
    static final Credential READER = new Credential("reader", "key").withRoles(Set.of("reader"));
    private static final String LARGE = "x".repeat(2000);

    /** The core client sends it in one piece, and the broker replaces it with a large message. */
    private static final String BEYOND_A_RECORD = "x".repeat(600_000);

    private final LinkedShards shards;
    private final String scheme;
    private final TestEngine owner;
    private final String name;
    private final List<String> events = new ArrayList<>();
    private final long deadLettersBefore;
    private Session session;
    private Session transacted;

    enum Script {
        FILTER_MISMATCH(it -> {
            it.create(queue -> queue.setFilterString("color = 'red'"));
            it.attempt(() -> it.send("blue", "color", "blue"));
            it.attempt(() -> it.send("red", "color", "red"));
        }),
        TOO_LARGE(it -> {
            it.owner.create(it.name, TestQueueAttributes.maxMessageBytes(1024));
            it.attempt(() -> it.send(LARGE));
            it.attempt(() -> it.send("fits"));
        }),
        TOO_LARGE_IN_TRANSACTION(it -> {
            it.owner.create(it.name, TestQueueAttributes.maxMessageBytes(1024));
            it.attempt(() -> it.commit(it.message("fits"), it.message(LARGE)));
        }),
        LOWERED_SIZE_LIMIT(it -> {
            var queue = it.owner.create(it.name, QueueAttributes.DEFAULT);
            it.attempt(() -> it.send(LARGE));
            now(it.owner.broker().update(queue, TestQueueAttributes.maxMessageBytes(1024)));
            it.attempt(() -> it.send(LARGE));
        }),
        LIMIT_LOWERED_AFTER_SEND(it -> it.lowerLimitAfterSend(LARGE)),
        LIMIT_LOWERED_AFTER_HUGE(it -> it.lowerLimitAfterSend(BEYOND_A_RECORD)),
        RAISED_LIMITS(it -> {
            var queue = it.owner.create(it.name, TestQueueAttributes.maxMessageBytes(1024));
            it.attempt(() -> it.send(LARGE));
            now(it.owner.broker().update(queue, QueueAttributes.DEFAULT));
            it.attempt(() -> it.send(LARGE));
        }),
        DELETED_QUEUE(it -> {
            var queue = it.owner.create(it.name, QueueAttributes.DEFAULT);
            it.forbidAutoCreation();
            var producer = it.producer();
            it.attempt(() -> producer.send(it.message("deleted")));
            it.awaitArrival(1);
            now(it.owner.broker().delete(queue));
            it.attempt(() -> producer.send(it.message("late")));
        }),
        QUALIFIED_QUEUE_DELETED(it -> it.sendAfterDeletion(RoutingType.ANYCAST, true)),
        QUALIFIED_QUEUE_GONE(it -> it.sendAfterDeletion(RoutingType.ANYCAST, false)),
        SUBSCRIPTION_DELETED(it -> it.sendAfterDeletion(RoutingType.MULTICAST, true)),
        SUBSCRIPTION_GONE(it -> it.sendAfterDeletion(RoutingType.MULTICAST, false)),
        FULL_QUEUE(it -> {
            it.owner.create(it.name, TestQueueAttributes.maxMessages(1));
            it.attempt(() -> it.send("first"));
            it.attempt(() -> it.send("second"));
        }),
        DIVERT_BEYOND_LIMITS(PlacementCase::divertBeyondLimits),
        MISSING_QUEUE(it -> {
            it.forbidAutoCreation();
            it.attempt(() -> it.send("body"));
        }),
        AUTO_CREATED_QUEUE(it -> it.attempt(() -> it.send("body"))),
        NO_PERMISSION_TO_SEND(READER, it -> {
            it.create(queue -> queue);
            it.attempt(() -> it.send("body"));
        }),
        NO_PERMISSION_TO_CREATE(SENDER, it -> it.attempt(() -> it.send("body"))),
        DUPLICATE_ID(it -> {
            for (var id : List.of("a", "a", "b")) {
                it.attempt(() -> it.send(id, "_AMQ_DUPL_ID", id));
            }
        }),
        REPEATED_TRANSACTION(it -> {
            for (var attempt = 0; attempt < 2; attempt++) {
                it.attempt(() -> it.commit(it.message("without id"), it.message("with id", "_AMQ_DUPL_ID", "a")));
            }
        }),
        LAST_VALUE(it -> {
            it.create(queue -> queue.setLastValueKey("key"));
            for (var body : List.of("a1", "b2", "a3")) {
                it.send(body, "key", body.substring(0, 1));
            }
            it.awaitArrival(2);
            it.receive(2);
        }),
        EXPIRY(PlacementCase::expiry),
        DELAY(it -> {
            var producer = it.producer();
            producer.setDeliveryDelay(3_600_000);
            producer.send(it.message("delayed"));
            it.send("prompt");
            it.receive(1);
        }),
        GROUPS(PlacementCase::groups),
        PRIORITY(it -> {
            it.producer().send(it.message("low"), DeliveryMode.PERSISTENT, 1, 0);
            it.producer().send(it.message("high"), DeliveryMode.PERSISTENT, 9, 0);
            it.awaitArrival(2);
            it.receive(2);
        }),
        TRANSACTION(PlacementCase::transaction),
        QUEUE_NAMED_LIKE_TOPIC(it -> {
            it.createTopic();
            it.attempt(() -> it.send("body"));
        }),
        QUEUE_INSTEAD_OF_TOPIC(it -> {
            it.createTopic();
            it.forbidAutoCreation();
            it.attempt(() -> it.send("body"));
        }),
        TOPIC_NAMED_LIKE_QUEUE(it -> {
            it.create(queue -> queue);
            it.attempt(() -> it.sendTo(it.session.createTopic(it.name), "body"));
        }),
        TOPIC_INSTEAD_OF_QUEUE(it -> {
            it.create(queue -> queue);
            it.forbidAutoCreation();
            it.attempt(() -> it.sendTo(it.session.createTopic(it.name), "body"));
        });

        @SuppressWarnings("ImmutableEnumChecker")
        private final Credential login;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Steps steps;

        Script(Steps steps) {
            this(TestEngine.CREDENTIAL, steps);
        }

        Script(Credential login, Steps steps) {
            this.login = login;
            this.steps = steps;
        }
    }

    private interface Steps {
        void run(PlacementCase placed) throws Exception;
    }

    private interface Attempt {
        void run() throws JMSException;
    }

    PlacementCase(LinkedShards shards, String scheme, int owner) {
        this.shards = shards;
        this.scheme = scheme;
        this.owner = shards.shard(owner);
        this.name = (owner == 0 ? "near" : "far") + NUMBERS.incrementAndGet();
        this.deadLettersBefore = count(shards.shard(0), "DLQ");
    }

    static String brokerXml(String xml) {
        return xml.replace("<acceptors>", """
                <journal-datasync>false</journal-datasync>
                <journal-buffer-timeout>0</journal-buffer-timeout>
                <security-settings>
                  <security-setting match="#">
                    <permission type="send" roles="sender"/><permission type="consume" roles="reader"/>
                  </security-setting>
                </security-settings>
                <acceptors>""");
    }

    static void addUsers(TestEngine engine) {
        List.of(SENDER, READER).forEach(user -> engine.credentials().put(user.secretId(), user));
    }

    /** Returns what the client was told and has received. */
    String run(Script script) throws Exception {
        var url = scheme + "://127.0.0.1:" + shards.shard(0).port();
        ConnectionFactory factory = scheme.equals("amqp")
                ? new JmsConnectionFactory(url + "?jms.localMessageExpiry=false")
                : new ActiveMQConnectionFactory(url + "?minLargeMessageSize=2000000");
        try (var connection = factory.createConnection(script.login.secretId(), script.login.secretKey())) {
            connection.start();
            session = connection.createSession();
            transacted = connection.createSession(Session.SESSION_TRANSACTED);
            script.steps.run(this);
        }
        return String.join(" ", events);
    }

    /** Returns the numbers of messages that are not zero. */
    String messages() {
        var counts = new ArrayList<>(List.of(
                "waiting=" + waiting(),
                "stored=" + count(owner, name),
                "expired=" + count(shards.shard(0), "expired-" + name),
                "dead=" + (count(shards.shard(0), "DLQ") - deadLettersBefore)));
        counts.removeIf(count -> count.endsWith("=0"));
        return String.join(" ", counts);
    }

    private int waiting() {
        return shards.shard(0).broker().outboxes().size()
                + shards.shard(1).broker().outboxes().size();
    }

    private static long count(TestEngine engine, String queue) {
        var found = engine.server().locateQueue(queue);
        if (found instanceof GateQueue && found.getName().equals(found.getAddress())) {
            return total(engine.counts(queue));
        }
        return found == null ? 0 : found.getMessageCount();
    }

    private static long total(QueueCounts counts) {
        return counts.active() + counts.leased() + counts.delayed();
    }

    private void lowerLimitAfterSend(String body) throws Exception {
        var queue = owner.create(name, TestQueueAttributes.maxMessageBytes(1 << 20));
        transacted.createProducer(transacted.createQueue(name)).send(message(body));
        transacted.createProducer(transacted.createQueue("DLQ")).close(); // A round trip.
        now(owner.broker().update(queue, TestQueueAttributes.maxMessageBytes(1024)));
        attempt(transacted::commit);
    }

    /** Deletes the queue of a producer for {@code ADDRESS::QUEUE}. The address has another queue. */
    private void sendAfterDeletion(RoutingType type, boolean mayCreate) throws Exception {
        var address = name + "-address";
        for (var queue : List.of(name, name + "-other")) {
            owner.server()
                    .createQueue(
                            QueueConfiguration.of(queue).setAddress(address).setRoutingType(type));
        }
        configure(address, new AddressSettings().setAutoCreateQueues(mayCreate));
        var qualified = address + "::" + name;
        var producer = session.createProducer(
                type == RoutingType.ANYCAST ? session.createQueue(qualified) : session.createTopic(qualified));
        producer.send(message("deleted"));
        awaitArrival(1);
        owner.server().destroyQueue(SimpleString.of(name));
        owner.server().getStorageManager().waitOnOperations();
        attempt(() -> producer.send(message("late")));
    }

    private void divertBeyondLimits() throws Exception {
        owner.create(
                name,
                AttributeChanges.none()
                        .with(QueueAttribute.MAX_MESSAGE_BYTES, 1024)
                        .applyTo(TestQueueAttributes.maxMessages(1), Limits.DEFAULT));
        var source = "source-" + name;
        shards.shard(0)
                .server()
                .deployDivert(new DivertConfiguration()
                        .setName(source + "-divert")
                        .setAddress(source)
                        .setForwardingAddress(name));
        attempt(() -> sendTo(session.createQueue(source), LARGE));
        attempt(() -> sendTo(session.createQueue(source), "one too many"));
    }

    private void expiry() throws Exception {
        var expired = "expired-" + name;
        shards.shard(0).server().createQueue(QueueConfiguration.of(expired).setRoutingType(RoutingType.ANYCAST));
        configure(name, new AddressSettings().setExpiryAddress(SimpleString.of(expired)));
        var fleeting = message("fleeting");
        producer().send(fleeting, DeliveryMode.PERSISTENT, 4, 1);
        send("lasting");
        eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(fleeting.getJMSExpiration()));
        receive(1);
    }

    /** A group stays with the consumer that has its first message, although the other one would be next. */
    private void groups() throws Exception {
        create(queue -> queue);
        var first = session.createConsumer(session.createQueue(name), "JMSXGroupID = 'a'");
        send("a1", "JMSXGroupID", "a");
        events.addAll(texts(first, 1));
        var second = session.createConsumer(session.createQueue(name));
        send("b2", "JMSXGroupID", "b");
        send("a3", "JMSXGroupID", "a");
        events.addAll(texts(first, 1));
        events.addAll(texts(second, 1));
    }

    private void transaction() throws JMSException {
        transacted.createProducer(transacted.createQueue(name)).send(message("rolled back"));
        transacted.rollback();
        commit(message("kept"));
        var consumer = transacted.createConsumer(transacted.createQueue(name));
        events.addAll(texts(consumer, 1));
        transacted.rollback();
        events.addAll(texts(consumer, 1));
        transacted.commit();
    }

    private void create(UnaryOperator<QueueConfiguration> change) throws Exception {
        owner.server().createQueue(change.apply(QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST)));
    }

    private void createTopic() throws Exception {
        owner.server().addAddressInfo(new AddressInfo(SimpleString.of(name), RoutingType.MULTICAST));
    }

    private void forbidAutoCreation() {
        configure(name, new AddressSettings().setAutoCreateQueues(false).setAutoCreateAddresses(false));
    }

    private void configure(String address, AddressSettings settings) {
        for (var shard : List.of(0, 1)) {
            shards.shard(shard).server().getAddressSettingsRepository().addMatch(address, settings);
        }
    }

    private void attempt(Attempt attempt) {
        try {
            attempt.run();
            events.add("accepted");
        } catch (JMSException e) {
            events.add(e.getMessage().contains("permission") ? "denied" : "rejected");
        }
    }

    private Message message(String body, String... property) throws JMSException {
        var message = session.createTextMessage(body);
        if (property.length > 0) {
            message.setStringProperty(property[0], property[1]);
        }
        return message;
    }

    private MessageProducer producer() throws JMSException {
        return session.createProducer(session.createQueue(name));
    }

    private void send(String body, String... property) throws JMSException {
        producer().send(message(body, property));
    }

    private void sendTo(Destination destination, String body) throws JMSException {
        session.createProducer(destination).send(message(body));
    }

    private void commit(Message... messages) throws JMSException {
        var producer = transacted.createProducer(transacted.createQueue(name));
        for (var message : messages) {
            producer.send(message);
        }
        transacted.commit();
    }

    private void awaitArrival(int messages) {
        eventually(() -> assertThat(messages()).isEqualTo("stored=" + messages));
        TestEngine.awaitExecutor(owner.server().locateQueue(name));
    }

    private void receive(int count) throws JMSException {
        events.addAll(texts(session.createConsumer(session.createQueue(name)), count));
    }
}
