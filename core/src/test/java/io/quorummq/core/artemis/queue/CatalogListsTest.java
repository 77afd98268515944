/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.Limits;
import io.quorummq.core.Page;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.topic.TopicName;
import jakarta.jms.Session;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the pages of a list share one reading of all queues, and that no change is missed because of it. */
final class CatalogListsTest {
    private static final Credential READER = new Credential("AKIDreader", "key").withRoles(List.of("readers"));
    private static final Page.Query FIRST = new Page.Query("q-", 0, 50);

    private final AtomicInteger scans = new AtomicInteger();
    private TestEngine engine;
    private CmqQueueService queues;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
        engine.credentials().put(READER.secretId(), READER.withFullAccess());
        List.of("q-a", "q-B", "q-c").forEach(name -> engine.create(name, QueueAttributes.DEFAULT));
        var counting = (Broker) Proxy.newProxyInstance(
                Broker.class.getClassLoader(), new Class<?>[] {Broker.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("queuesOf")) {
                        scans.incrementAndGet();
                    }
                    return method.invoke(engine.broker(), arguments);
                });
        queues = new CmqQueueService(() -> Optional.of(counting), Limits.DEFAULT).as(READER.secretId());
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void pagesShareOneScanEvenIfTemporaryQueuesComeAndGo() throws Exception {
        var names = new ArrayList<String>();
        try (var connection = engine.core();
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            for (var offset = 0; offset < 3; offset++) {
                names.addAll(names(new Page.Query("q-", offset, 1)));
                session.createTemporaryQueue().delete();
            }
        }

        assertThat(names).containsExactly("q-a", "q-B", "q-c");
        assertThat(scans).hasValue(1);
    }

    @Test
    void cursorContinuesAfterAnyKeyInItsOwnOrder() {
        assertThat(names(FIRST)).containsExactly("q-a", "q-B", "q-c");

        assertThat(names(after(""))).containsExactly("q-B", "q-a", "q-c");
        assertThat(names(after("q-B"))).containsExactly("q-a", "q-c");
        assertThat(queues.list(after("q-b"), false).total()).isEqualTo(1);
        assertThat(names(after("q-c"))).isEmpty();
        assertThat(scans).hasValue(2);
    }

    @Test
    void listFollowsEveryChangeOfAQueue() throws Exception {
        assertThat(names(FIRST)).hasSize(3);

        now(engine.broker().delete(engine.find("q-a")));
        assertThat(names(FIRST)).containsExactly("q-B", "q-c");

        try (var clients = new ProtocolTestClients(engine)) {
            clients.send(ProtocolTestClients.Protocol.AMQP, "q-d", "creates its queue");
        }
        assertThat(names(FIRST)).containsExactly("q-B", "q-c", "q-d");

        engine.server().updateQueue(QueueConfiguration.of("q-d").setNonDestructive(true));
        assertThat(names(FIRST)).containsExactly("q-B", "q-c");

        now(engine.broker().update(engine.find("q-B"), TestQueueAttributes.visibility(77)));
        assertThat(queues.list(FIRST, false).items().get(0).attributes().visibilityTimeout())
                .isEqualTo(Duration.ofSeconds(77));
    }

    @Test
    void listFollowsEveryChangeOfThePermissions() throws Exception {
        assertThat(names(FIRST)).hasSize(3);

        engine.credentials().put(READER.secretId(), READER);
        assertThat(names(FIRST)).isEmpty();

        engine.apply(granting("q-a"));
        assertThat(names(FIRST)).containsExactly("q-a");
        assertThat(queues.as(TestEngine.CREDENTIAL.secretId())
                        .list(FIRST, false)
                        .total())
                .isEqualTo(3);

        engine.apply(granting("q-c"));
        assertThat(names(FIRST)).containsExactly("q-c");

        engine.credentials().put(READER.secretId(), READER.withRoles(List.of()));
        assertThat(names(FIRST)).isEmpty();

        engine.credentials().put(READER.secretId(), READER);
        assertThat(names(FIRST)).containsExactly("q-c");

        engine.apply(UnaryOperator.identity());
        assertThat(names(FIRST)).isEmpty();
    }

    @Test
    void tenantsHaveSeparateLists() {
        var acme = new TenantName("acme");
        now(engine.broker().tenants().orElseThrow().create(new Tenant(acme, Map.of())));
        now(engine.broker().create(new QueueName(acme, "q-own"), QueueAttributes.DEFAULT));
        var operator = TestEngine.CREDENTIAL.secretId();
        var ofAcme = queues.as(operator, Optional.of(acme));

        assertThat(queues.as(operator).list(FIRST, false).total()).isEqualTo(3);
        assertThat(ofAcme.list(FIRST, false).items())
                .map(queue -> queue.name().value())
                .containsExactly("q-own");
        assertThat(ofAcme.inventory().queuesNamed("q-own"))
                .map(QueueSummary::name)
                .containsExactly("q-own");
        assertThat(ofAcme.inventory().queuesNamed("acme.q-own")).isEmpty();
        assertThat(ofAcme.inventory().queuesNamed("q-a")).isEmpty();
    }

    @Test
    void listFollowsTopicsOfAnyOrigin() throws Exception {
        assertThat(queues.topics().list(FIRST, false).items()).isEmpty();

        // A topic can share the address of a queue.
        var topic = new TestTopics(engine).create("q-a");
        assertThat(queues.topics().list(FIRST, false).items()).containsExactly(topic);

        new TestTopics(engine).create("q-news");
        assertThat(queues.topics().list(FIRST, false).total()).isEqualTo(2);

        now(queues.topics().delete(new TopicName("q-news")));
        assertThat(queues.topics().list(FIRST, false).total()).isEqualTo(1);

        now(queues.topics().delete(topic.name()));
        assertThat(queues.topics().list(FIRST, false).items()).isEmpty();
    }

    @Test
    void deadLetterSourcesFollowEveryChangeOfAPolicy() {
        now(engine.broker().update(engine.find("q-a"), deadLettersTo("q-c")));
        engine.create("q-d", deadLettersTo("q-c"));
        engine.create("q-e", deadLettersTo("q-c"));
        engine.restart();
        assertThat(sourcesOf("q-c")).containsExactly("q-a", "q-d", "q-e");

        now(engine.broker().update(engine.find("q-a"), deadLettersTo("q-B")));
        now(engine.broker().update(engine.find("q-d"), QueueAttributes.DEFAULT));
        now(queues.delete(new QueueName("q-e")));

        assertThat(sourcesOf("q-c")).isEmpty();
        assertThat(sourcesOf("q-B")).containsExactly("q-a");
    }

    @Test
    void deadLetterSourceIsFoundWhenItBecomesARegularQueueAgain() throws Exception {
        engine.create("q-d", deadLettersTo("q-c"));
        engine.server().updateQueue(QueueConfiguration.of("q-d").setNonDestructive(true));
        engine.restart();
        assertThat(sourcesOf("q-c")).isEmpty();

        engine.server().updateQueue(QueueConfiguration.of("q-d").setNonDestructive(false));

        assertThat(sourcesOf("q-c")).containsExactly("q-d");
    }

    private List<String> names(Page.Query query) {
        return queues.list(query, false).map(queue -> queue.name().value()).items();
    }

    private static Page.Query after(String key) {
        return new Page.Query("q-", 0, 50, Optional.of(key));
    }

    private static UnaryOperator<String> granting(String queue) {
        return xml -> xml.replace("<addresses>", """
                <security-settings>
                  <security-setting match="%s"><permission type="consume" roles="readers"/></security-setting>
                </security-settings>
                <addresses>""".formatted(queue));
    }

    private static QueueAttributes deadLettersTo(String target) {
        return TestQueueAttributes.deadLetters(DeadLetterPolicy.byReceiveCount(new QueueName(target), 3));
    }

    private List<String> sourcesOf(String target) {
        return queues.deadLetterSources(new QueueName(target), FIRST)
                .map(QueueReference::referrer)
                .items();
    }
}
