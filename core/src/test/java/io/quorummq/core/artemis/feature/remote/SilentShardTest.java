/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.thread.FutureExecutor;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that only the clients that need a shard wait for it, although all connections share one network thread. */
final class SilentShardTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final CompletableFuture<Void> thaw = new CompletableFuture<>();
    private final CountDownLatch asked = new CountDownLatch(1);
    private LinkedShards shards;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(
                directory,
                home -> TestEngine.withBrokerXml(home, xml -> xml.replace("CORE,AMQP", "CORE,AMQP;remotingThreads=1")),
                "far");
        shards.requestMax = Duration.ofMinutes(5);
    }

    @AfterEach
    void stop() {
        thaw.complete(null);
        shards.close();
    }

    private void freezeOwner() {
        shards.network = (from, to, request, deliver) -> {
            if (request.length >= 16) {
                asked.countDown(); // It is no heartbeat.
            }
            return thaw.thenCompose(thawed -> deliver.get());
        };
    }

    private static <T> CompletableFuture<T> inBackground(Callable<T> work) {
        return new FutureExecutor(task -> new Thread(task).start()).call(work);
    }

    /** Each step here makes Artemis look up a name that any shard might have. */
    private void useOwnShard() throws JMSException {
        try (var connection = shards.shard(0).amqp("unrelated")) {
            var session = connection.createSession();
            var queue = session.createConsumer(session.createQueue("near"));
            var subscription = session.createDurableSubscriber(session.createTopic("news"), "all");
            ForwardingShards.send(session, "near", List.of("queued"));
            session.createProducer(session.createTopic("news")).send(session.createTextMessage("published"));
            assertThat(texts(queue, 1)).containsExactly("queued");
            assertThat(texts(subscription, 1)).containsExactly("published");
        }
    }

    @Test
    void amqpConsumerWaitsAloneAndIsThenServed() throws Exception {
        shards.shard(1).create("far", QueueAttributes.DEFAULT);
        shards.shard(1).sendTo("far", "late", Duration.ZERO);
        try (var connection = shards.shard(0).amqp()) {
            var session = connection.createSession();
            freezeOwner();
            var consumer = inBackground(() -> session.createConsumer(session.createQueue("far")));
            assertThat(asked.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();

            useOwnShard();

            assertThat(consumer).isNotDone();
            thaw.complete(null);
            assertThat(texts(consumer.get(), 1)).containsExactly("late");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateShardStillDecidesAboutClientIds(boolean losesRequests) throws Exception {
        var other = PlacementCase.READER.withNear("far");
        List.of(0, 1).forEach(shard -> shards.shard(shard).credentials().put(other.secretId(), other));
        var owner =
                new JmsConnectionFactory("amqp://127.0.0.1:" + shards.shard(1).port() + "?jms.clientID=taken");
        try (var holder = owner.createConnection(other.secretId(), other.secretKey())) {
            holder.start();
            if (losesRequests) {
                shards.network = (from, to, request, deliver) ->
                        thaw.isDone() ? deliver.get() : CompletableFuture.failedFuture(new IOException("lost"));
            } else {
                freezeOwner();
            }
            try (var second = shards.shard(0).amqp("taken")) {
                var closed = new CompletableFuture<JMSException>();
                second.setExceptionListener(closed::complete);
                thaw.complete(null);
                assertThat(closed).succeedsWithin(PATIENCE);
            }
        }
    }

    @Test
    void lateShardStillDecidesAboutSelectors() throws Exception {
        try (var connection = shards.shard(0).core("client")) {
            var session = connection.createSession();
            var topic = session.createTopic("far-news");
            session.createDurableSubscriber(topic, "slowly", "a = 1", false).close();
        }
        try (var connection = shards.shard(0).core("client")) {
            var session = connection.createSession();
            var topic = session.createTopic("far-news");
            var isFirst = new AtomicBoolean(true);
            shards.network = (from, to, request, deliver) -> new String(request, StandardCharsets.ISO_8859_1)
                                    .replace("\0", "")
                                    .contains("slowly")
                            && isFirst.getAndSet(false)
                    ? CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                            .thenCompose(late -> deliver.get())
                    : deliver.get();
            session.createDurableSubscriber(topic, "slowly", "a = 2", false).close();
            assertThat(isFirst).isFalse();
        }
        assertThat(shards.shard(1)
                        .server()
                        .locateQueue("client.slowly")
                        .getFilter()
                        .getFilterString()
                        .toString())
                .isEqualTo("a = 2");
    }

    @Test
    void amqpSubscriptionIsGoneWhenItsClientLearnsSo() throws Exception {
        try (var connection = shards.shard(0).amqp("subscriber")) {
            var session = connection.createSession();
            var subscriber = session.createConsumer(session.createTopic("far-news"));
            var queue = shards.shard(1)
                    .server()
                    .getPostOffice()
                    .listQueuesForAddress(SimpleString.of("far-news"))
                    .get(0);
            freezeOwner();
            var closed = inBackground(() -> {
                subscriber.close();
                return true;
            });

            useOwnShard();

            assertThat(closed).isNotDone();
            thaw.complete(null);
            assertThat(closed).succeedsWithin(PATIENCE);
            assertThat(shards.shard(1).server().locateQueue(queue.getName())).isNull();
        }
    }

    @Test
    void subscriptionEndsWithAConnectionThatFailsWhileItIsBeingCreated() throws Exception {
        var server = shards.shard(0).server();
        var created = new CountDownLatch(1);
        server.registerBrokerPlugin(new ActiveMQServerQueuePlugin() {
            @Override
            public void beforeCreateQueue(QueueConfiguration queue) {
                server.getRemotingService()
                        .getConnections()
                        .forEach(client -> client.fail(new ActiveMQException("lost")));
                eventually(() ->
                        assertThat(server.getRemotingService().getConnections()).isEmpty());
            }

            @Override
            public void afterCreateQueue(Queue queue) {
                created.countDown();
            }
        });
        try (var connection = shards.shard(0).amqp()) {
            var session = connection.createSession();
            assertThatThrownBy(() -> session.createConsumer(session.createTopic("news")))
                    .isInstanceOf(JMSException.class);
        }

        assertThat(created.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        eventually(() -> assertThat(server.getPostOffice().listQueuesForAddress(SimpleString.of("news")))
                .isEmpty());
    }

    @Test
    void subscriberThatStopsReadingHoldsNoMemoryAndMissesNothing() throws Exception {
        var count = 300;
        shards.shard(1).create("far", QueueAttributes.DEFAULT);
        var ownerDeliveries = new AtomicInteger();
        shards.shard(1).server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void afterDeliver(ServerConsumer consumer, MessageReference ref) {
                ownerDeliveries.incrementAndGet();
            }
        });
        try (var connection = shards.shard(0).amqp()) {
            var session = connection.createSession();
            var consumer = session.createConsumer(session.createQueue("far"));
            var socket = ((NettyConnection) shards.shard(0)
                            .server()
                            .getRemotingService()
                            .getConnections()
                            .iterator()
                            .next()
                            .getTransportConnection())
                    .getChannel()
                    .unsafe()
                    .outboundBuffer();
            // The socket stays empty, as it does while an unsubscribe waits for another shard.
            socket.setUserDefinedWritability(1, false);
            eventually(() -> assertThat(
                            shards.shard(0).server().getRemotingService().getConnections())
                    .noneMatch(client -> client.isWritable(() -> {})));
            var bodies = ForwardingShards.numbered("m", count);
            bodies.forEach(body -> shards.shard(1).sendTo("far", body, Duration.ZERO));

            eventually(() -> assertThat(ownerDeliveries).hasPositiveValue());
            // Both are also zero for a moment if the messages are recalled and requested again.
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .during(Duration.ofMillis(200))
                    .until(() -> shards.shard(1).gate("far").getDeliveringCount() == 0
                            && shards.shard(0).engine().remote().transitBytes() == 0);
            assertThat(ownerDeliveries).hasValueLessThanOrEqualTo(count);
            socket.setUserDefinedWritability(1, true);

            assertThat(texts(consumer, count)).isEqualTo(bodies);
        }
    }
}
