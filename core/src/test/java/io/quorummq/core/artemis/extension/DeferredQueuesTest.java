/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that idle queues, which a starting engine does not load, cannot be told from loaded ones. */
final class DeferredQueuesTest {
    private static final List<String> IDLE = List.of("idle-a", "idle-b", "idle-c");

    @TempDir
    Path home;

    @Test
    void startupLoadsOnlyQueuesWithMessagesAndTheRestFollowsByItself() {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            engine.create();
            engine.send("stored");

            engine.restart();

            assertThat(loaded(engine)).contains("orders").doesNotContainAnyElementsOf(IDLE);
            await().untilAsserted(() -> assertThat(loaded(engine)).containsAll(IDLE));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void sendLoadsOnlyItsQueueWithItsIdentityAndAttributes(Protocol protocol) throws Exception {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            var created = engine.create("orders", TestQueueAttributes.visibility(77));
            restartWithoutBackgroundLoading(engine);

            try (var clients = new ProtocolTestClients(engine)) {
                clients.send(protocol, "orders", "first");
            }

            var record = engine.gate().rules().record().orElseThrow();
            assertThat(record.id()).isEqualTo(created.id());
            assertThat(record.attributes()).isEqualTo(created.attributes());
            assertThat(engine.take("orders", 1)).containsExactly("first");
            assertThat(loaded(engine)).doesNotContainAnyElementsOf(IDLE);
        }
    }

    @Test
    void listsAndLookupsIgnoringCaseFindDeferredQueues() {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            var before = engine.broker().queues().stream().map(QueueRecord::id).toList();
            restartWithoutBackgroundLoading(engine);

            assertThat(engine.broker().queueCountBound()).isGreaterThanOrEqualTo(before.size());
            assertThat(engine.broker()
                            .resolve(new QueueName("IDLE-B"))
                            .map(queue -> queue.name().value()))
                    .contains("idle-b");
            assertThat(engine.broker().queues()).map(QueueRecord::id).containsExactlyInAnyOrderElementsOf(before);
        }
    }

    @Test
    void managementRequestsFindDeferredQueues() throws Exception {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            engine.restart();
            var server = engine.server();

            assertThat(server.getManagementService().getQueueControl("idle-a").getName())
                    .isEqualTo("idle-a");
            assertThat(server.getManagementService().getAddressControl("idle-b").getQueueNames())
                    .containsExactly("idle-b");
            assertThat(server.getActiveMQServerControl().getQueueNames()).containsAll(IDLE);
        }
    }

    @Test
    void deferredQueuesCountTowardTheQueueLimit() {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            var used = engine.used(ResourceLimit.QUEUES);

            restartWithoutBackgroundLoading(engine);

            assertThat(engine.used(ResourceLimit.QUEUES)).isEqualTo(used);
            assertThat(engine.broker().queues()).hasSizeGreaterThanOrEqualTo(IDLE.size());
            assertThat(engine.used(ResourceLimit.QUEUES)).isEqualTo(used);
        }
    }

    @Test
    void spreadTenantLoadsItsQueuesOnlyToShareALimitOnThem() throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, "zz")) {
            var engine = withIdleQueues(shards.shard(0));
            restartWithoutBackgroundLoading(engine);
            var tenants = engine.broker().tenants().orElseThrow();

            assertThat(tenants.sharedLimits().sample()).hasSize(1);
            assertThat(loaded(engine)).doesNotContainAnyElementsOf(IDLE);

            TestEngine.now(tenants.change(TenantName.DEFAULT, known -> known.with(Map.of(Quota.QUEUES, 100L))));
            assertThat(tenants.sharedLimits().sample().get(0).used().get(Quota.QUEUES))
                    .isGreaterThanOrEqualTo(IDLE.size());
        }
    }

    @Test
    void loadingIsNotNotifiedAsANewQueue() throws Exception {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            restartWithoutBackgroundLoading(engine);
            try (var connection = engine.core();
                    var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
                var added = session.createConsumer(
                        session.createTopic("activemq.notifications"),
                        "_AMQ_NotifType = 'BINDING_ADDED' AND (_AMQ_Address LIKE 'idle%' OR _AMQ_Address = 'orders')");

                engine.find("idle-a");
                engine.create();

                assertThat(added.receive(30_000).getStringProperty("_AMQ_Address"))
                        .isEqualTo("orders");
            }
        }
    }

    @Test
    void concurrentSendsToDeferredQueuesAreAllStored() {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            restartWithoutBackgroundLoading(engine);

            IntStream.range(0, 8)
                    .mapToObj(sender -> CompletableFuture.runAsync(
                            () -> IDLE.forEach(queue -> engine.sendTo(queue, "from " + sender, Duration.ZERO))))
                    .toList()
                    .forEach(CompletableFuture::join);

            IDLE.forEach(queue -> assertThat(engine.take(queue, 8)).hasSize(8).doesNotHaveDuplicates());
        }
    }

    @Test
    void temporaryQueuesNewQueuesAndStoppingLeaveIdleQueuesUnloaded() throws Exception {
        try (var engine = withIdleQueues(TestEngine.inMemory(home))) {
            restartWithoutBackgroundLoading(engine);
            var deferred = engine.deferredQueues();

            try (var connection = engine.core()) {
                connection.createSession().createTemporaryQueue().delete();
            }
            assertThat(engine.broker().queueCountBound()).isGreaterThanOrEqualTo(IDLE.size());
            TestEngine.now(engine.broker().delete(engine.create()));
            engine.restart();

            assertThat(deferred.size()).isEqualTo(IDLE.size());
        }
    }

    @Test
    void queueThatFailedToLoadIsNeverReportedMissing() {
        var deferred = new DeferredQueues();
        var name = SimpleString.of("broken");
        deferred.defer(name, 1, this, () -> {
            throw new IOException("unreadable");
        });

        assertThatThrownBy(() -> deferred.load(name))
                .hasMessageContaining("broken")
                .hasMessageContaining("unreadable");
        assertThatThrownBy(deferred::loadForListing).hasMessageContaining("unreadable");
    }

    private static TestEngine withIdleQueues(TestEngine engine) {
        IDLE.forEach(name -> engine.create(name, QueueAttributes.DEFAULT));
        return engine;
    }

    private static void restartWithoutBackgroundLoading(TestEngine engine) {
        engine.restart();
        engine.deferredQueues().stop();
    }

    /** Returns the names of the loaded queues, without loading any. */
    private static List<String> loaded(TestEngine engine) {
        return Arrays.stream(engine.server().getPagingManager().getStoreNames())
                .map(String::valueOf)
                .toList();
    }
}
