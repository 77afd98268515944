/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a subscription on a shard that does not respond is neither deleted by mistake nor reported as deleted. */
final class UnreachableSubscriptionTest {
    private static final String NAME = "app.all";

    private final CompletableFuture<Void> thaw = new CompletableFuture<>();
    private LinkedShards shards;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(
                directory, home -> TestEngine.withBrokerXml(home, RawProducer::withProtocols), "far", "other");
        subscribe(1, "far-news");
    }

    @AfterEach
    void stop() {
        thaw.complete(null);
        shards.close();
    }

    private void subscribe(int shard, String topic) throws Exception {
        shards.shard(shard)
                .server()
                .createQueue(QueueConfiguration.of(NAME).setAddress(topic).setRoutingType(RoutingType.MULTICAST));
    }

    private Queue subscription(int shard) {
        return shards.shard(shard).server().locateQueue(NAME);
    }

    private RawProducer stomp() throws IOException {
        var client = new RawProducer(shards.shard(0));
        client.write("CONNECT\naccept-version:1.2\nhost:localhost\nclient-id:app\nlogin:%s\npasscode:%s\n\n\0"
                .formatted(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey()));
        assertThat(client.readStompFrame()).startsWith("CONNECTED");
        return client;
    }

    /** Loses the requests that ask for the subscription, as long as the flag is set. */
    private void loseQueries(AtomicBoolean isLosing, boolean once) {
        shards.network = (from, to, request, deliver) ->
                to == 1 && names(request, NAME) && (once ? isLosing.getAndSet(false) : isLosing.get())
                        ? CompletableFuture.failedFuture(new IOException("lost"))
                        : deliver.get();
    }

    private static boolean names(byte[] request, String name) {
        return new String(request, ISO_8859_1).replace("\0", "").contains(name);
    }

    @Test
    void failedStompSubscriberKeepsASubscriptionThatItTookForMissing() throws Exception {
        shards.shard(1).server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding queue, SimpleString filter, boolean isBrowser, boolean supportsLarge)
                    throws ActiveMQException {
                throw new ActiveMQException("no more consumers");
            }
        });
        try (var client = stomp()) {
            loseQueries(new AtomicBoolean(true), true);

            client.write(
                    "SUBSCRIBE\nid:1\ndestination:far-news\nsubscription-type:MULTICAST\ndurable-subscription-name:all\nreceipt:1\n\n\0");

            assertThat(client.readStompFrame()).startsWith("ERROR").contains("Error creating subscription");
            assertThat(subscription(1)).isNotNull();
        }
    }

    @Test
    void stompUnsubscribeFails() throws Exception {
        try (var client = stomp()) {
            loseQueries(new AtomicBoolean(true), false);

            client.write("UNSUBSCRIBE\nid:1\ndurable-subscription-name:all\nreceipt:1\n\n\0");

            assertThat(client.readStompFrame()).startsWith("ERROR").contains("unavailable");
        }
    }

    @Test
    void amqpUnsubscribeFails() throws Exception {
        var isClosed = new AtomicBoolean();
        shards.shard(1).server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void afterCloseConsumer(ServerConsumer consumer, boolean failed) {
                isClosed.set(true);
            }
        });
        loseQueries(isClosed, false);
        try (var connection = shards.shard(0).amqp("app")) {
            var session = connection.createSession();

            assertThatThrownBy(() -> session.unsubscribe("all")).hasMessageContaining("unavailable");
        }
    }

    @Test
    void namesakeThatTheClientWasToldAboutIsTheOneThatIsDeleted() throws Exception {
        subscribe(2, "other-news");
        try (var connection = shards.shard(0).core()) {
            var session = ((ActiveMQSession) connection.createSession()).getCoreSession();
            shards.network = (from, to, request, deliver) ->
                    to == 1 && names(request, NAME) ? thaw.thenCompose(thawed -> deliver.get()) : deliver.get();
            assertThat(session.queueQuery(SimpleString.of(NAME)).getAddress().toString())
                    .isEqualTo("other-news");
            shards.network = (from, to, request, deliver) -> CompletableFuture.runAsync(
                            () -> {}, CompletableFuture.delayedExecutor(to == 2 ? 200 : 0, TimeUnit.MILLISECONDS))
                    .thenCompose(delayed -> deliver.get());
            thaw.complete(null);

            session.deleteQueue(NAME);
        }

        assertThat(subscription(1)).isNotNull();
        assertThat(subscription(2)).isNull();
    }
}
