/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsOperationTimedOutException;
import org.apache.qpid.protonj2.client.DurabilityMode;
import org.apache.qpid.protonj2.client.ErrorCondition;
import org.apache.qpid.protonj2.client.ExpiryPolicy;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.AfterEach;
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
            thaw.complete(null);
            var session = client.connection().openSession().openFuture().get(); // The broker has now read the closes.
            for (var name : names) {
                session.openReceiver(topic, durable().linkName(name))
                        .openFuture()
                        .get();
            }

            assertThat(subscriptions()).extracting(Queue::getID).containsExactlyInAnyOrderElementsOf(original);
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyALinkWithoutASourceUnsubscribes(Place place) throws Exception {
        start(place);
        try (var client = new AmqpClient(entry)) {
            var connection = client.connection();
            connection.openReceiver(topic, durable()).openFuture().get().close();
            connection
                    .openReceiver(topic, durable())
                    .openFuture()
                    .get()
                    .close(ErrorCondition.create("amqp:internal-error", "the application has failed"));
            connection.openSession().openFuture().get(); // The broker has now handled the closed links.
            assertThat(subscriptions()).hasSize(1);
        }

        var queue = subscriptions().get(0).getName().toString();
        try (var connection = entry.amqp(queue.substring(0, queue.lastIndexOf('.')))) {
            connection.createSession().unsubscribe("all");
        }

        await().atMost(PATIENCE).until(() -> subscriptions().isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionThatIsToExpireWithItsLinkDoesSo(Place place) throws Exception {
        start(place);
        try (var client = new AmqpClient(entry)) {
            var options = durable();
            options.sourceOptions().expiryPolicy(ExpiryPolicy.LINK_CLOSE);
            var receiver = client.connection()
                    .openReceiver(topic, options)
                    .openFuture()
                    .get();
            assertThat(subscriptions()).hasSize(1);

            receiver.close();

            await().atMost(PATIENCE).until(() -> subscriptions().isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource
    void expiringLinkWithABarInItsNameEndsOnlyItsOwnSubscription(Place place) throws Exception {
        start(place);
        try (var client = new AmqpClient(entry)) {
            var connection = client.connection();
            connection.openReceiver(topic, durable()).openFuture().get().close();
            var other = subscriptions().getFirst().getName().toString();
            var options = durable().linkName("all|eu");
            options.sourceOptions().expiryPolicy(ExpiryPolicy.LINK_CLOSE);
            var receiver = connection.openReceiver(topic, options).openFuture().get();
            assertThat(subscriptions()).hasSize(2);

            receiver.close();

            assertThat(remainingSubscription()).isEqualTo(other);
        }
    }

    @ParameterizedTest
    @EnumSource
    void linkWithoutASourceAndWithABarInItsNameEndsOnlyItsOwnSubscription(Place place) throws Exception {
        start(place);
        try (var client = new RawAmqpClient(entry)) {
            client.subscribe(topic, "all.news");
            var other = subscriptions().getFirst().getName().toString();
            client.subscribe(topic, "all.news|eu");
            assertThat(subscriptions()).hasSize(2);

            assertThat(client.unsubscribe("all.news|eu")).isTrue();

            assertThat(remainingSubscription()).isEqualTo(other);
            assertThat(client.unsubscribe("all.news|eu")).isFalse();
            assertThat(remainingSubscription()).isEqualTo(other);
        }
    }

    private String remainingSubscription() {
        return await().atMost(PATIENCE)
                .until(this::subscriptions, queues -> queues.size() == 1)
                .getFirst()
                .getName()
                .toString();
    }
}
