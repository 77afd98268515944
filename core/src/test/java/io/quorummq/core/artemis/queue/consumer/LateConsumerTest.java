/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNotConnectedException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a consumer that is created just as its queue is deleted is not left waiting on the deleted queue. */
final class LateConsumerTest {
    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.withLimits(home);
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "CORE, true", "AMQP, false"})
    void consumerIsRejectedIfItsQueueIsDeletedAfterTheLookup(Protocol protocol, boolean isLastValue) throws Exception {
        var name = create(protocol + "-" + isLastValue, isLastValue);
        engine.server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge) {
                if (binding.getUniqueName().equals(name)) {
                    call(() -> {
                        engine.server().destroyQueue(name, null, false, true);
                        return name;
                    });
                }
            }
        });

        try (var clients = new ProtocolTestClients(engine)) {
            var session = clients.session(protocol);

            assertThatThrownBy(() -> session.createConsumer(session.createQueue(name.toString())))
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("does not exist");
        }
    }

    @Test
    void amqpConsumerEndsIfItsQueueIsDeletedWhileItOpens() throws Exception {
        assertAmqpConsumerEnds(engine);
    }

    @Test
    void amqpConsumerOfASpreadTenantEndsIfItsQueueIsDeletedWhileItOpens(@TempDir Path home) throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, "far")) {
            assertAmqpConsumerEnds(shards.shard(0));
            assertRemoteConsumerIsNotLeftWaiting(shards);
        }
    }

    /** The notice precedes the owner's response, so the consumer is opened again, which creates its queue. */
    private static void assertRemoteConsumerIsNotLeftWaiting(LinkedShards shards) throws Exception {
        var owner = shards.shard(1);
        owner.create("far", QueueAttributes.DEFAULT);
        var deleted = deleteOnce(owner.server(), "far", true);
        try (var connection = shards.shard(0).amqp()) {
            var session = connection.createSession();

            var consumer = session.createConsumer(session.createQueue("far"));
            owner.sendTo("far", "again", Duration.ZERO);

            assertThat(deleted).isDone();
            assertThat(consumer.receive(20_000)).isNotNull();
        }
    }

    private static void assertAmqpConsumerEnds(TestEngine owner) throws Exception {
        owner.create("amqp", QueueAttributes.DEFAULT);
        var deleted = deleteOnce(owner.server(), "amqp", true);
        try (var connection = owner.amqp()) {
            var session = connection.createSession();

            assertThatThrownBy(() -> {
                        var consumer = session.createConsumer(session.createQueue("amqp"));
                        consumer.receive(20_000);
                        consumer.getMessageSelector();
                    })
                    .isInstanceOf(JMSException.class);
            assertThat(deleted).isDone();
        }
    }

    @Test
    void stompSubscriberGetsAnErrorIfItsQueueIsDeletedWhileItSubscribes() throws Exception {
        create("stomp", false);
        deleteOnce(engine.server(), "stomp", true);
        try (var socket = new Socket("127.0.0.1", engine.port())) {
            socket.setSoTimeout(20_000);
            var frames =
                    "CONNECT\naccept-version:1.2\nhost:mq\nlogin:%s\npasscode:%s\n\n\0SUBSCRIBE\nid:1\ndestination:stomp\n\n\0"
                            .formatted(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
            socket.getOutputStream().write(frames.getBytes(StandardCharsets.UTF_8));

            assertThat(socket.getInputStream().readAllBytes()).asString().contains("ERROR");
        }
    }

    @Test
    void mqttSubscriberIsDisconnectedIfItsQueueIsDeletedWhileItSubscribes() throws Exception {
        deleteOnce(engine.server(), "late.mqtt", true);
        try (var client = new RawMqttClient(engine, RawMqttClient.persistent(MqttVersion.MQTT_5, "late"))) {
            client.send(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .addSubscription(MqttQoS.AT_LEAST_ONCE, "mqtt")
                    .build());

            assertThat(client.disconnectReason()).contains("Queue deleted");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    void coreConsumerResumesIfItsQueueIsDeletedWhileItOpens(boolean isRestored, boolean isAdded) throws Exception {
        var name = "core-" + isRestored + "-" + isAdded;
        create(name, false);
        var factory = new ActiveMQConnectionFactory(
                "tcp://127.0.0.1:" + engine.port() + "?reconnectAttempts=-1&retryInterval=10");
        try (factory;
                var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var deleted = isRestored ? null : deleteOnce(engine.server(), name, true);
            var consumer = session.createConsumer(session.createQueue(name));
            if (isRestored) {
                deleted = deleteOnce(engine.server(), name, isAdded);
                var core = (ClientSessionInternal) ((ActiveMQSession) session).getCoreSession();
                core.getConnection().fail(new ActiveMQNotConnectedException());
            }
            now(deleted);

            create(name, false);
            engine.sendTo(name, "again", Duration.ZERO);

            assertThat(consumer.receive(20_000)).isNotNull();
        }
    }

    @Test
    void coreConsumerIsRestoredAgainIfItIsRejectedAfterAReconnect() throws Exception {
        var name = create("rejected", false);
        var factory = new ActiveMQConnectionFactory(
                "tcp://127.0.0.1:" + engine.port() + "?reconnectAttempts=-1&retryInterval=10");
        try (factory;
                var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var consumer = session.createConsumer(session.createQueue("rejected"));
            var rejected = new CompletableFuture<Void>();
            engine.server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
                @Override
                public void beforeCreateConsumer(
                        long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge)
                        throws ActiveMQException {
                    if (binding.getUniqueName().equals(name) && rejected.complete(null)) {
                        throw new ActiveMQSecurityException("not yet");
                    }
                }
            });

            var core = (ClientSessionInternal) ((ActiveMQSession) session).getCoreSession();
            core.getConnection().fail(new ActiveMQNotConnectedException());
            now(rejected);
            engine.sendTo("rejected", "again", Duration.ZERO);

            assertThat(consumer.receive(20_000)).isNotNull();
        }
    }

    @Test
    void rollbackDoesNotWaitForTheLinkOfADeletedQueue() throws Exception {
        var name = create("rollback", false);
        try (var connection = engine.amqp()) {
            var released = new CompletableFuture<Void>();
            // The client removes closed consumers from their session on the thread that this blocks.
            var blocked = new CompletableFuture<Void>();
            connection.setExceptionListener(error -> {
                blocked.complete(null);
                released.join();
            });
            try {
                var other = create("blocker", false);
                var listening = connection.createSession();
                listening.createConsumer(listening.createQueue("blocker")).setMessageListener(message -> {});
                engine.server().destroyQueue(other, null, false, true);
                now(blocked);
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                var queue = session.createQueue("rollback");
                session.createConsumer(queue);
                var deleted = engine.gate("rollback");
                session.createProducer(queue).close(); // A round trip, after which the broker has the credit.
                engine.server().destroyQueue(name, null, false, true);
                await().until(() -> deleted.getConsumerCount() == 0);
                session.createProducer(session.createQueue("DLQ")).close(); // The client has seen the close.

                now(CompletableFuture.runAsync(() -> call(() -> {
                    session.rollback();
                    return name;
                })));
            } finally {
                released.complete(null);
            }
        }
    }

    @Test
    void consumerIsClosedIfItArrivesAfterItsQueueWasFoundUnused() throws Exception {
        var name = create("unused", false);
        try (var connection = engine.amqp()) {
            var session = connection.createSession();
            var late = new CompletableFuture<MessageConsumer>();
            engine.server().registerBrokerPlugin(new ActiveMQServerQueuePlugin() {
                @Override
                public void beforeDestroyQueue(
                        Queue queue, SecurityAuth client, boolean ifUnused, boolean closes, boolean withAddress) {
                    if (queue.getName().equals(name)) {
                        late.complete(call(() -> session.createConsumer(session.createQueue("unused"))));
                    }
                }
            });

            engine.server().destroyQueue(name);

            var consumer = now(late);
            await().untilAsserted(() ->
                    assertThatThrownBy(consumer::getMessageSelector).isInstanceOf(JMSException.class));
        }
    }

    @Test
    void sharedSubscriptionStaysForAConsumerThatArrivesBeforeItsDeletion() throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            var topic = session.createTopic("news");
            var first = session.createSharedConsumer(topic, "readers");
            var deletions = engine.server().getTransientQueueExecutor();
            var released = new CompletableFuture<Void>();
            deletions.execute(released::join);

            MessageConsumer second;
            try {
                first.close();
                second = session.createSharedConsumer(topic, "readers");
            } finally {
                released.complete(null);
            }
            now(CompletableFuture.runAsync(() -> {}, deletions));

            assertThat(engine.server().isAddressBound("news")).isTrue();
            session.createProducer(topic).send(session.createMessage());
            assertThat(second.receive(20_000)).isNotNull();
            second.close();
            await().until(() -> !engine.server().isAddressBound("news"));
        }
    }

    /** Deletes a queue just before or after it gets its next consumer, which the protocol does not know yet. */
    private static CompletableFuture<Void> deleteOnce(ActiveMQServer server, String queue, boolean isAdded) {
        var name = SimpleString.of(queue);
        var deleted = new CompletableFuture<Void>();
        server.registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge) {
                deleteIf(!isAdded, binding.getUniqueName());
            }

            @Override
            public void afterCreateConsumer(ServerConsumer consumer) {
                deleteIf(isAdded, consumer.getQueueName());
            }

            private void deleteIf(boolean isTime, SimpleString opened) {
                if (isTime && opened.equals(name) && !deleted.isDone()) {
                    call(() -> {
                        server.destroyQueue(name, null, false, true);
                        return deleted.complete(null);
                    });
                }
            }
        });
        return deleted;
    }

    private static SimpleString create(String name, boolean isLastValue) throws Exception {
        var queue = QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST);
        return engine.server().createQueue(queue.setLastValue(isLastValue)).getName();
    }

    private static <T> T call(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
