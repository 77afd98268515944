/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.FailoverEventType;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a durable subscription of a JMS client ends only if its owner unsubscribes or changes the selector. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class DurableSubscriptionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SELECTOR = "JMSPriority > 2";

    private static LinkedShards shards;
    private static int names;

    private final TestEngine owner;
    private final String topic;
    private final String name = "sub-" + ++names;

    DurableSubscriptionTest(boolean isOnOtherShard) {
        owner = shards.shard(isOnOtherShard ? 1 : 0);
        topic = (isOnOtherShard ? "far-" : "near-") + names;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(directory, home -> TestEngine.withBrokerXml(home, xml -> xml), "far");
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    private Connection connect(Protocol protocol, @Nullable String clientId) throws JMSException {
        var entry = shards.shard(0);
        if (clientId == null) {
            return protocol == Protocol.CORE ? entry.core() : entry.amqp();
        }
        var id = clientId + "-" + name;
        return protocol == Protocol.CORE ? entry.core(id) : entry.amqp(id + "&jms.validateSelector=false");
    }

    private List<Queue> subscriptions() throws Exception {
        return owner.server().getPostOffice().listQueuesForAddress(SimpleString.of(topic));
    }

    private MessageConsumer subscribe(Session session, String selector, boolean noLocal) throws JMSException {
        return session.createDurableConsumer(session.createTopic(topic), name, selector, noLocal);
    }

    private void subscribeWithBacklog(Protocol protocol, String clientId, String selector, boolean noLocal)
            throws Exception {
        try (var connection = connect(protocol, clientId)) {
            subscribe(connection.createSession(), selector, noLocal).close();
        }
        publish();
    }

    private void publish() throws Exception {
        try (var connection = shards.shard(0).core()) {
            var session = connection.createSession();
            var message = session.createTextMessage("waiting");
            message.setStringProperty("größe", "L");
            session.createProducer(session.createTopic(topic)).send(message);
        }
        await().atMost(PATIENCE).until(() -> subscriptions().get(0).getMessageCount() == 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CORE | AMQP | app      | false | JMSPriority > 2                | JMSPriority > 2
            AMQP | CORE | app      | false | JMSDeliveryMode = 'PERSISTENT' | JMSDeliveryMode = 'PERSISTENT'
            AMQP | CORE | app      | false | größe <> 'PERSISTENT'          | größe <> 'PERSISTENT'
            AMQP | AMQP | app      | false | größe <> 'PERSISTENT'          | (größe <> 'PERSISTENT')
            CORE | CORE | app      | false | größe = 'L' OR a = 1           | ("größe"='L') or (a=1)
            AMQP | AMQP | app      | false | größe = 'L' OR a = 1           | ("größe"='L') or (a=1)
            CORE | AMQP | acme.app | true  | größe = 'L' OR JMSPriority = 9 | (größe = 'L' OR JMSPriority = 9)
            AMQP | CORE | acme.app | true  | größe = 'L' OR JMSPriority = 9 | (größe = 'L' OR JMSPriority = 9)
            """)
    void sameSelectorKeepsTheBacklog(
            Protocol first, Protocol second, String clientId, boolean noLocal, String stored, String requested)
            throws Exception {
        subscribeWithBacklog(first, clientId, stored, noLocal);

        try (var connection = connect(second, clientId)) {
            var session = connection.createSession();
            try (var consumer = subscribe(session, requested, noLocal)) {
                assertThat(subscriptions()).hasSize(1);
                assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
            }
            session.unsubscribe(name);
        }

        await().atMost(PATIENCE).until(() -> subscriptions().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void otherSelectorReplacesTheSubscriptionUnlessItIsInvalid(Protocol protocol) throws Exception {
        subscribeWithBacklog(protocol, "app", SELECTOR, false);

        try (var connection = connect(protocol, "app")) {
            var session = connection.createSession();
            assertThatThrownBy(() -> subscribe(session, "JMSPriority >", false)).isInstanceOf(JMSException.class);
            assertThat(subscriptions()).singleElement().returns(1L, Queue::getMessageCount);

            subscribe(session, "JMSPriority > 3", false);
            assertThat(subscriptions()).singleElement().returns(0L, Queue::getMessageCount);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CORE, AMQP, app",
        "AMQP, CORE, acme.app",
        "AMQP, AMQP, app",
        "AMQP, AMQP,",
        "CORE, AMQP,",
        "AMQP, CORE,"
    })
    void sharedSubscriptionIsJoinedAndEnded(Protocol first, Protocol second, @Nullable String clientId)
            throws Exception {
        try (var connection = connect(first, clientId)) {
            var session = connection.createSession();
            session.createSharedDurableConsumer(session.createTopic(topic), name, SELECTOR);
        }
        publish();

        try (var connection = connect(second, clientId)) {
            var session = connection.createSession();
            var news = session.createTopic(topic);
            try (var one = session.createSharedDurableConsumer(news, name, "(JMSPriority>2)")) {
                assertThat(subscriptions()).hasSize(1);
                assertThat(one.receive(PATIENCE.toMillis())).isNotNull();
                session.createSharedDurableConsumer(news, name, "(JMSPriority>2)")
                        .close();
            }
            assertThat(subscriptions()).hasSize(1);
            session.unsubscribe(name);
        }

        await().atMost(PATIENCE).until(() -> subscriptions().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void subscriptionIsGoneWhenUnsubscribeReturns(boolean createsProducer) throws Exception {
        subscribeWithBacklog(Protocol.CORE, "app", SELECTOR, false);

        try (var connection = connect(Protocol.CORE, "app")) {
            var session = connection.createSession();
            var news = session.createTopic(topic);
            if (createsProducer) {
                session.createProducer(news);
            }
            session.unsubscribe(name);

            assertThat(subscriptions()).isEmpty();
        }
    }

    /** The ways in which a session gets the requests that resume a subscription without the query of its topic. */
    enum Resumption {
        RECONNECT_BEFORE_QUERY,
        RECONNECT_BEFORE_DELETION,
        RESOURCE_ADAPTER
    }

    @ParameterizedTest
    @EnumSource
    void sameSelectorKeepsTheBacklogWithoutAQueryOfTheTopic(Resumption resumption) throws Exception {
        subscribeWithBacklog(Protocol.CORE, "app", SELECTOR, false);
        var queue = subscriptions().get(0).getName();
        var entry = shards.shard(0);
        var url = "tcp://127.0.0.1:" + entry.port() + "?reconnectAttempts=-1&retryInterval=50";

        try (var factory = new ActiveMQConnectionFactory(url);
                var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.setClientID("app-" + name);
            var session = (ActiveMQSession) connection.createSession();
            session.createConsumer(session.createQueue("near-idle"));
            var core = (ClientSessionInternal) session.getCoreSession();
            if (resumption == Resumption.RESOURCE_ADAPTER) {
                core.addMetaData("resource-adapter", "inbound");
            } else {
                var restored = new CountDownLatch(1);
                core.addFailoverListener(event -> {
                    if (event == FailoverEventType.FAILOVER_COMPLETED) {
                        restored.countDown();
                    }
                });
                var lost = entry.server().getSessionByID(core.getName()).getRemotingConnection();
                lost.getTransportConnection().forceClose();
                await().atMost(PATIENCE).until(() -> restored.getCount() == 0);
            }
            if (resumption != Resumption.RECONNECT_BEFORE_DELETION) {
                core.queueQuery(queue);
            }
            core.deleteQueue(queue);
            core.createQueue(QueueConfiguration.of(queue).setAddress(topic).setFilterString("(AMQPriority>2)"));

            assertThat(subscriptions()).singleElement().returns(1L, Queue::getMessageCount);
        }
    }

    /** What a core client does after it has unsubscribed with the same requests that begin a change of the selector. */
    enum Afterward {
        CLOSES,
        SENDS,
        SUBSCRIBES,
        SUBSCRIBES_IN_OTHER_SESSION
    }

    @ParameterizedTest
    @EnumSource
    void coreClientUnsubscribesRightAfterItHasLookedUpATopicThatIsAlsoAQueue(Afterward afterward) throws Exception {
        subscribeWithBacklog(Protocol.CORE, "app", SELECTOR, false);
        var original = subscriptions().get(0).getID();
        owner.server().updateAddressInfo(SimpleString.of(topic), EnumSet.allOf(RoutingType.class));

        try (var connection = connect(Protocol.CORE, "app")) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("near-log"));
            session.createTopic(topic);
            session.unsubscribe(name);

            switch (afterward) {
                case CLOSES -> session.close();
                case SENDS -> producer.send(session.createMessage());
                case SUBSCRIBES -> subscribe(session, SELECTOR, false);
                case SUBSCRIBES_IN_OTHER_SESSION -> subscribe(connection.createSession(), SELECTOR, false);
            }

            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(subscriptions()).extracting(Queue::getID).doesNotContain(original));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void coreClientFindsASubscriptionOfQpidJmsAgainAfterAReconnect(boolean isGlobal) throws Exception {
        try (var connection = connect(Protocol.AMQP, isGlobal ? null : "acme.app")) {
            var session = connection.createSession();
            session.createSharedDurableConsumer(session.createTopic(topic), name, SELECTOR);
        }
        var entry = shards.shard(0);
        var url = "tcp://127.0.0.1:" + entry.port() + "?reconnectAttempts=-1&retryInterval=50";

        try (var factory = new ActiveMQConnectionFactory(url);
                var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            if (!isGlobal) {
                connection.setClientID("acme.app-" + name);
            }
            var session = connection.createSession();
            var consumer = session.createSharedDurableConsumer(session.createTopic(topic), name, SELECTOR);
            var id = ((ClientSessionInternal) ((ActiveMQSession) session).getCoreSession()).getName();
            var lost = entry.server().getSessionByID(id).getRemotingConnection();
            lost.getTransportConnection().forceClose();
            await().atMost(PATIENCE).until(lost::isDestroyed);
            publish();
            connection.start();

            assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
        }
    }
}
