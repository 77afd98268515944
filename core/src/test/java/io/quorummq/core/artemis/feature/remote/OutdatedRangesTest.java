/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.texts;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the clients of shard 0 while it has not heard that a split has moved some names from shard 1 to shard 2. */
final class OutdatedRangesTest {
    private static final String MOVED = "far.moved";
    private static final String SUBSCRIPTION = "app.all";
    private static final Tenant AFTER_SPLIT = TestRanges.withPrefix(
            TestRanges.withPrefix(new Tenant(TenantName.DEFAULT, Map.of(), 1, 0), "far", 1), MOVED, 2);

    /** More rejections than one operation causes if it takes the first for final. */
    private static final int REJECTIONS = 4;

    private final List<JMSException> failures = new CopyOnWriteArrayList<>();
    private LinkedShards shards;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        var engines = new ArrayList<TestEngine>();
        for (var shard = 0; shard < 3; shard++) {
            var engine = TestEngine.inMemory(Files.createDirectory(directory.resolve("shard-" + shard)));
            engines.add(shard == 0 ? engine : engine.asShard(shard));
        }
        shards = new LinkedShards(engines, "far");
    }

    @AfterEach
    void stop() {
        shards.close();
    }

    /** Moves the queues as a split does. Shard 0 learns of it only after the former owner has rejected several requests. */
    private void split(String... queues) throws Exception {
        disconnectOwner();
        for (var shard : List.of(1, 2)) {
            learnOfSplit(shard);
        }
        for (var name : queues) {
            var queue = shards.shard(1).server().locateQueue(name).getQueueConfiguration();
            shards.shard(1).server().destroyQueue(SimpleString.of(name), null, false, true);
            shards.shard(2)
                    .server()
                    .createQueue(QueueConfiguration.of(queue).setId(null).setAutoCreateAddress(true));
        }
        var rejections = new AtomicInteger();
        shards.network = (from, to, request, deliver) -> {
            var isRejection = from == 1
                    && new String(request, ISO_8859_1).replace("\0", "").contains("no longer on shard 1");
            if (isRejection && rejections.incrementAndGet() == REJECTIONS) {
                learnOfSplit(0);
            }
            return deliver.get();
        };
    }

    private void disconnectOwner() {
        shards.network = (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("lost"));
        shards.shard(1).restart();
    }

    private void learnOfSplit(int shard) {
        TestRanges.store(shards.shard(shard).broker().tenants().orElseThrow(), AFTER_SPLIT);
    }

    private void subscribe() throws Exception {
        shards.shard(1)
                .server()
                .createQueue(
                        QueueConfiguration.of(SUBSCRIPTION).setAddress(MOVED).setRoutingType(RoutingType.MULTICAST));
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.KNOWN_RANGES - 1, FeatureLevel.KNOWN_RANGES})
    void consumerFollowsItsQueue(int level) throws Exception {
        shards.shard(0).featureLevel(level);
        shards.shard(1).create(MOVED, QueueAttributes.DEFAULT);
        try (var connection = shards.shard(0).amqp()) {
            connection.setExceptionListener(failures::add);
            var session = connection.createSession();
            var consumer = session.createConsumer(session.createQueue(MOVED));

            split(MOVED);
            shards.shard(2).sendTo(MOVED, "after the split", Duration.ZERO);

            assertThat(texts(consumer, 1)).containsExactly("after the split");
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void consumerLearnsOfADeletionDuringAnOutage() throws Exception {
        shards.shard(1).create(MOVED, QueueAttributes.DEFAULT);
        try (var connection = shards.shard(0).amqp()) {
            connection.setExceptionListener(failures::add);
            var session = connection.createSession();
            session.createConsumer(session.createQueue(MOVED)).setMessageListener(message -> {});

            disconnectOwner();
            shards.shard(1).server().destroyQueue(SimpleString.of(MOVED), null, false, true);
            split();

            eventually(() ->
                    assertThat(failures).anyMatch(error -> error.getMessage().contains("Queue deleted")));
        }
    }

    @Test
    void subscriptionIsFoundByItsNameAndDeletedOnItsNewShard() throws Exception {
        subscribe();
        split(SUBSCRIPTION);

        try (var connection = shards.shard(0).core()) {
            ((ActiveMQSession) connection.createSession()).getCoreSession().deleteQueue(SUBSCRIPTION);
        }

        assertThat(shards.shard(2).server().locateQueue(SUBSCRIPTION)).isNull();
    }

    @Test
    void newWildcardSubscriptionIncludesTheNewShard() throws Exception {
        split();

        try (var connection = shards.shard(0).core()) {
            ((ActiveMQSession) connection.createSession())
                    .getCoreSession()
                    .createQueue(QueueConfiguration.of(SUBSCRIPTION)
                            .setAddress("far.#")
                            .setRoutingType(RoutingType.MULTICAST));
        }

        assertThat(shards.shard(2).server().locateQueue(SUBSCRIPTION)).isNotNull();
    }
}
