/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.thread.BackgroundTasks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsOperationTimedOutException;
import org.apache.qpid.protonj2.client.DeliveryMode;
import org.apache.qpid.protonj2.client.DurabilityMode;
import org.apache.qpid.protonj2.client.ExpiryPolicy;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which closed AMQP links end a durable subscription. */
final class AmqpUnsubscribeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final CompletableFuture<Void> thaw = new CompletableFuture<>();
    private AutoCloseable engines;
    private TestEngine entry;
    private TestEngine owner;
    private String topic;

    @TempDir
    private Path directory;

    enum Place {
        ONLY_SHARD,
        OWN_SHARD,
        OTHER_SHARD
    }

    private void start(Place place) throws Exception {
        topic = place == Place.OTHER_SHARD ? "far-news" : "news";
        if (place == Place.ONLY_SHARD) {
            owner = TestEngine.withBrokerXml(directory, xml -> xml);
            entry = owner;
            engines = owner;
        } else {
            var shards = LinkedShards.start(directory, home -> TestEngine.withBrokerXml(home, xml -> xml), "far");
            entry = shards.shard(0);
            owner = place == Place.OWN_SHARD ? entry : shards.shard(1);
            engines = shards;
        }
    }

    @AfterEach
    void stop() throws Exception {
        thaw.complete(null);
        engines.close();
    }

    private List<Queue> subscriptions() throws Exception {
        return owner.server().getPostOffice().listQueuesForAddress(SimpleString.of(topic));
    }

    private void delayNewConsumers() {
        owner.server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding queue, SimpleString filter, boolean isBrowser, boolean supportsLarge) {
                thaw.join();
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionSurvivesAConsumerThatQpidJmsGivesUpOn(Place place) throws Exception {
        start(place);
        try (var connection = (JmsConnection) entry.amqp("subscriber")) {
            var session = connection.createSession();
            var news = session.createTopic(topic);
            session.createDurableSubscriber(news, "all").close();
            session.createProducer(news).send(session.createTextMessage("kept"));
            await().atMost(PATIENCE).until(() -> subscriptions().get(0).getMessageCount() == 1);

            delayNewConsumers();
            connection.setRequestTimeout(100);
            assertThatThrownBy(() -> session.createDurableSubscriber(news, "all"))
                    .isInstanceOf(JmsOperationTimedOutException.class);
            connection.setRequestTimeout(PATIENCE.toMillis());
            thaw.complete(null);
            connection.createSession(); // The broker has now handled the closed link.

            try (var subscriber = session.createDurableSubscriber(news, "all")) {
                assertThat(subscriber.receive(PATIENCE.toMillis())).isNotNull();
            }
            session.unsubscribe("all");
            await().atMost(PATIENCE).until(() -> subscriptions().isEmpty());
        }
    }

    private static ReceiverOptions durable() {
        var options = new ReceiverOptions().linkName("all");
        options.sourceOptions()
                .durabilityMode(DurabilityMode.UNSETTLED_STATE)
                .expiryPolicy(ExpiryPolicy.NEVER)
                .capabilities("topic");
        return options;
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionsSurviveASlowOpeningThatAnotherClientGivesUpOn(Place place) throws Exception {
        start(place);
        var names = List.of("slow", "queued");
        try (var client = new AmqpClient(entry)) {
            for (var name : names) {
                client.connection()
                        .openReceiver(topic, durable().linkName(name))
                        .openFuture()
                        .get()
                        .detach();
            }
            var original = subscriptions().stream().map(Queue::getID).toList();
            delayNewConsumers();

            var abandoned = new ArrayList<Receiver>();
            for (var name : names) {
                abandoned.add(client.connection()
                        .openReceiver(topic, durable().linkName(name).openTimeout(100)));
            }
            for (var receiver : abandoned) {
                assertThatThrownBy(() -> receiver.openFuture().get()).hasMessageContaining("timed out");
            }
            thaw.completeOnTimeout(null, InputStalls.STALL_MIN.toMillis() * 2, TimeUnit.MILLISECONDS);
            var session = client.connection().openSession().openFuture().get(); // The broker has now read the closes.
            for (var name : names) {
                session.openReceiver(topic, durable().linkName(name))
                        .openFuture()
                        .get();
            }

            assertThat(subscriptions()).extracting(Queue::getID).containsExactlyInAnyOrderElementsOf(original);
        }
    }

    /** A reason other than the opening itself for which the broker does not read a connection. */
    enum Stall {
        BUSY_THREAD,
        FLOW_CONTROL
    }

    private ActiveMQProtonRemotingConnection onlyConnection() {
        return entry.server().getRemotingService().getConnections().stream()
                .filter(ActiveMQProtonRemotingConnection.class::isInstance)
                .map(ActiveMQProtonRemotingConnection.class::cast)
                .findAny()
                .orElseThrow();
    }

    /** Makes the broker stop reading its only connection until the thaw. */
    private void stall(Stall stall) throws Exception {
        var connection = onlyConnection().getAmqpConnection();
        var begun = new CompletableFuture<Void>();
        connection.runLater(() -> {
            begun.complete(null);
            if (stall == Stall.BUSY_THREAD) {
                thaw.join();
            } else {
                connection.disableAutoRead();
                BackgroundTasks.whenDone(thaw, (done, failure) -> connection.runLater(connection::enableAutoRead));
            }
        });
        begun.get();
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionSurvivesAnOpeningThatTimesOutBeforeTheBrokerReadsIt(Stall stall) throws Exception {
        start(Place.ONLY_SHARD);
        try (var client = new AmqpClient(entry)) {
            var first = client.connection().openReceiver(topic, durable());
            first.openFuture().get().detach();
            var original = subscriptions().get(0).getID();

            stall(stall);
            var abandoned = client.connection().openReceiver(topic, durable().openTimeout(100));
            assertThatThrownBy(() -> abandoned.openFuture().get()).hasMessageContaining("timed out");
            thaw.completeOnTimeout(null, InputStalls.STALL_MIN.toMillis() * 2, TimeUnit.MILLISECONDS);
            client.connection().openSession().openFuture().get(); // The broker has now read the close.

            assertThat(subscriptions()).extracting(Queue::getID).containsExactly(original);
            unsubscribe(client, Duration.ofMillis(10));
        }
    }

    @Test
    void subscriptionSurvivesAnOpeningThatTimesOutBehindThrottledSends() throws Exception {
        start(Place.ONLY_SHARD);
        try (var client = new AmqpClient(entry)) {
            client.connection()
                    .openReceiver(topic, durable())
                    .openFuture()
                    .get()
                    .detach();
            var original = subscriptions().get(0).getID();
            var sender =
                    client.connection().openSender(topic, new SenderOptions().deliveryMode(DeliveryMode.AT_MOST_ONCE));
            sender.openFuture().get();

            // As under the memory alarm, each message makes the broker pause between two reads.
            entry.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
                @Override
                public void beforeMessageRoute(
                        org.apache.activemq.artemis.api.core.Message message,
                        RoutingContext context,
                        boolean isDirect,
                        boolean rejectsDuplicates) {
                    IncomingFlowControl.throttle(onlyConnection());
                }
            });
            for (var sent = 0; sent < 200; sent++) {
                sender.send(Message.create(new byte[16 << 10]));
            }
            var abandoned = client.connection().openReceiver(topic, durable().openTimeout(100));
            assertThatThrownBy(() -> abandoned.openFuture().get()).hasMessageContaining("timed out");
            client.connection().openSession().openFuture().get(); // The broker has now read the close.

            assertThat(subscriptions()).extracting(Queue::getID).containsExactly(original);
            unsubscribe(client, Duration.ofMillis(10));
        }
    }

    @Test
    void idleConnectionIsNotTakenForAStalledOne() throws Exception {
        start(Place.ONLY_SHARD);
        try (var client = new AmqpClient(entry)) {
            client.connection().openFuture().get();
            unsubscribe(client, InputStalls.STALL_MIN.multipliedBy(2));
        }
    }

    /** Opens and closes the link after a pause, and repeats that if a busy machine has made the broker keep it. */
    private void unsubscribe(AmqpClient client, Duration pause) {
        await().atMost(PATIENCE).pollInterval(pause).until(() -> {
            try (var session = client.connection().openSession()) {
                session.openReceiver(topic, durable()).openFuture().get().close();
            }
            return subscriptions().isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource
    void otherClientsUnsubscribeByClosingTheirLink(Place place) throws Exception {
        start(place);
        try (var client = new AmqpClient(entry)) {
            client.connection()
                    .openReceiver(topic, durable())
                    .openFuture()
                    .get()
                    .detach();
            assertThat(subscriptions()).hasSize(1);

            unsubscribe(client, Duration.ofMillis(10));
        }
    }
}
