/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests when records that refer to extended names are stored, and which queue they apply to later. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExtendedNameStorageTest {
    private TestEngine engine;
    private TestTopics topics;
    private CmqQueueService queues;

    @BeforeAll
    void open(@TempDir Path home) {
        engine = TestEngine.with(home, "<send-to-dla-on-no-route>true</send-to-dla-on-no-route>");
        topics = new TestTopics(engine);
        queues = new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    @Test
    void tenantCannotTakeOverTheAutoDeletedTargetOfAPolicyOrSubscription() throws Exception {
        engine.create("late.dead", QueueAttributes.DEFAULT);
        engine.create("eu.failing", deadLetteringTo("late.dead"));
        engine.create("later.copies", QueueAttributes.DEFAULT);
        topics.create("copied");
        topics.subscribe("copied", "all", "later.copies");
        autoDelete("late.dead");
        autoDelete("eu.failing");
        autoDelete("later.copies");

        assertThatThrownBy(() -> createTenant("late")).hasMessageContaining("late.dead of queue eu.failing");
        assertThatThrownBy(() -> createTenant("later")).hasMessageContaining("later.copies of subscription all");
    }

    @Test
    void attributesOfAnAutoDeletedQueueDoNotPassToATenant() throws Exception {
        engine.create("heir.orders", QueueAttributes.DEFAULT);
        autoDelete("heir.orders");
        createTenant("heir");

        try (var clients = new ProtocolTestClients(engine)) {
            clients.send(Protocol.CORE, "heir.orders", "of JMS");
        }

        var queue = engine.broker().find(new QueueName(new TenantName("heir"), "orders"));
        assertThat(queue.orElseThrow().governed()).isFalse();
    }

    @Test
    void topicNameThatIsNoRegularExpressionCanBeSubscribed() {
        engine.create("of-bracket", QueueAttributes.DEFAULT);
        topics.create("news[eu");

        topics.subscribe("news[eu", "all", "of-bracket");
        topics.publish("news[eu", "hello");

        assertThat(engine.take("of-bracket", 1)).containsExactly("hello");
    }

    @Test
    void strictNamesHideTheIdsOfExtendedNames() {
        var strict = new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT.withStrictNames(true));
        engine.create("strict.orders", QueueAttributes.DEFAULT);
        topics.create("strict.news");

        assertThat(strict.inventory().queues())
                .filteredOn(queue -> queue.id().isEmpty())
                .extracting(Inventory.QueueSummary::name)
                .contains("strict.orders")
                .doesNotContain("DLQ");
        assertThat(strict.inventory().topics())
                .filteredOn(topic -> topic.id().isEmpty())
                .extracting(Inventory.TopicSummary::name)
                .contains("strict.news");
        now(strict.remove("strict.orders"));
        assertThat(engine.broker().find(new QueueName("strict.orders"))).isEmpty();
    }

    private static QueueAttributes deadLetteringTo(String target) {
        return QueueAttributes.DEFAULT.withDeadLetterPolicy(DeadLetterPolicy.byReceiveCount(new QueueName(target), 1));
    }

    private void createTenant(String name) {
        now(queues.tenants().create(new Tenant(new TenantName(name), Map.of())));
    }

    /** Removes a queue and its address with the calls that Artemis makes for unused ones. */
    private void autoDelete(String queue) throws Exception {
        var server = engine.server();
        server.locateQueue(queue).setSwept(true);
        server.destroyQueue(SimpleString.of(queue), null, true, false, false);
        if (server.getAddressInfo(SimpleString.of(queue)) != null) {
            server.removeAddressInfo(SimpleString.of(queue), null);
        }
    }
}
