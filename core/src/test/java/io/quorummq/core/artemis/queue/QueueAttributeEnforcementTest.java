/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a queue enforces only the attributes that were explicitly set. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueueAttributeEnforcementTest {
    private static final String RECORDS = "quorummq.queue";
    private static final Duration TEN_DAYS = Duration.ofDays(10);
    /** A body that exceeds CMQ's default size limit. */
    private static final String LARGE = "x".repeat(100_000);

    private final SettableClock clock = new SettableClock();
    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.withClock(clock, home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    private void restart() throws Exception {
        clients.close();
        engine.restart();
        clients = new ProtocolTestClients(engine);
    }

    private CmqQueue queue(String name) {
        return new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT).get(new QueueName(name));
    }

    private void set(String queue, AttributeChanges changes) {
        now(queue(queue).set(changes));
    }

    /** Runs the age scan that the engine performs periodically, and returns the queue's message count afterward. */
    private long countAfterAging(String queue) {
        var gate = engine.gate(queue);
        gate.evictor().scanAges();
        CompletableFuture.runAsync(() -> {}, gate.getExecutor()).join();
        return gate.getMessageCount();
    }

    /** One attribute to set on a queue that was created through the given protocol. */
    private record Setting(Protocol protocol, QueueAttribute attribute, long value) {
        String queue() {
            return protocol + "-" + attribute;
        }
    }

    @Test
    void settingOneAttributeOnJmsQueueAddsNoOtherLimit() throws Exception {
        var settings = List.of(
                new Setting(Protocol.CORE, QueueAttribute.VISIBILITY_TIMEOUT, 5),
                new Setting(Protocol.AMQP, QueueAttribute.VISIBILITY_TIMEOUT, 5),
                new Setting(Protocol.CORE, QueueAttribute.POLLING_WAIT, 3),
                new Setting(Protocol.AMQP, QueueAttribute.REWIND, 60),
                new Setting(Protocol.CORE, QueueAttribute.MAX_MESSAGES, 1_000_000),
                new Setting(Protocol.AMQP, QueueAttribute.MAX_MESSAGE_BYTES, 1_048_576));
        for (var setting : settings) {
            clients.send(setting.protocol(), setting.queue(), "old");
        }
        clock.advance(TEN_DAYS);

        for (var setting : settings) {
            set(setting.queue(), AttributeChanges.none().with(setting.attribute(), setting.value()));
        }

        for (var sent = 1; sent <= 2; sent++) {
            for (var setting : settings) {
                clients.send(setting.protocol(), setting.queue(), LARGE);
                assertThat(countAfterAging(setting.queue())).as("%s", setting).isEqualTo(1 + sent);
                assertThat(engine.find(setting.queue()).attributes())
                        .isEqualTo(AttributeChanges.none()
                                .with(setting.attribute(), setting.value())
                                .applyTo(QueueAttributes.UNSET, Limits.DEFAULT));
            }
            restart();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void retentionAppliesAloneUntilRemoved(Protocol protocol) throws Exception {
        var queue = "kept-" + protocol;
        clients.send(protocol, queue, "old");
        clock.advance(TEN_DAYS);
        var fourDays = AttributeChanges.none().with(QueueAttribute.RETENTION, 345_600);
        assertThat(now(queue(queue).preview(fourDays)).tooOld()).isEqualTo(1);
        assertThat(countAfterAging(queue)).isEqualTo(1);

        set(queue, fourDays);
        assertThat(countAfterAging(queue)).isZero();
        clients.send(protocol, queue, LARGE);
        set(queue, AttributeChanges.none().without(QueueAttribute.RETENTION));
        clock.advance(TEN_DAYS);

        assertThat(countAfterAging(queue)).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void confirmedMessagesCountWhileTheQueuesThreadIsBusy(Protocol protocol) throws Exception {
        var name = "busy-" + protocol;
        var queue = engine.create(name, QueueAttributes.UNSET.with(QueueAttribute.MAX_MESSAGES, 2));
        var busy = new CompletableFuture<Boolean>();
        engine.gate(name).getExecutor().execute(busy::join);
        try {
            clients.send(protocol, name, "one");
            assertThat(engine.broker().counts(queue).active()).isEqualTo(1);
            clients.send(protocol, name, "two");

            assertThatThrownBy(() -> clients.send(protocol, name, "three")).hasMessageContaining("at most 2");
        } finally {
            busy.complete(true);
        }
    }

    @Test
    void anyNumberOfConfirmedMessagesCountsWhileTheQueuesThreadIsBusy() {
        var queue = engine.create("busy-batches", QueueAttributes.UNSET.with(QueueAttribute.MAX_MESSAGES, 3500));
        var batch = Collections.nCopies(1000, new NewMessage("x", Duration.ZERO));
        var busy = new CompletableFuture<Boolean>();
        engine.gate("busy-batches").getExecutor().execute(busy::join);
        try {
            for (var i = 0; i < 3; i++) {
                now(engine.broker().send(queue, batch));
            }

            assertThatThrownBy(() -> now(engine.broker().send(queue, batch))).hasMessageContaining("messages=3000");
        } finally {
            busy.complete(true);
        }
    }

    @Test
    void previewCountsPagedMessages(@TempDir Path home) throws Exception {
        try (var paging = TestEngine.paging(home)) {
            paging.create(QueueAttributes.UNSET);
            paging.send("one", "two", "three");
            assertThat(paging.hasPages()).isTrue();
            var attributes = TestQueueAttributes.retention(Duration.ofMillis(1));

            await().untilAsserted(() -> assertThat(now(paging.broker().countTooOld(paging.orders(), attributes, 100)))
                    .isEqualTo(3));
            assertThat(now(paging.broker().countTooOld(paging.orders(), attributes, 2)))
                    .isEqualTo(2);
        }
    }

    @Test
    void ageBasedPolicyCanBePreviewedAppliedAndRemoved() throws Exception {
        engine.create("dead", QueueAttributes.DEFAULT);
        clients.send(Protocol.CORE, "aging", "old");
        clock.advance(TEN_DAYS);
        clients.send(Protocol.CMQ, "aging", "young");
        var policy = AttributeChanges.none().with(DeadLetterPolicy.byAge(new QueueName("dead"), Duration.ofMinutes(5)));

        assertThat(now(queue("aging").preview(policy)).tooOld()).isEqualTo(1);
        set("aging", policy);
        assertThat(countAfterAging("aging")).isEqualTo(1);
        assertThat(clients.receive(Protocol.CMQ, "dead")).isEqualTo("old");
        set("aging", AttributeChanges.none().withoutDeadLetterPolicy());
        clock.advance(TEN_DAYS);

        assertThat(countAfterAging("aging")).isEqualTo(1);
    }

    @Test
    void cmqQueueHasAllLimitsUntilTheyAreRemoved() throws Exception {
        engine.create("made", QueueAttributes.DEFAULT);
        assertThatThrownBy(() -> clients.send(Protocol.CORE, "made", LARGE)).isInstanceOf(JMSException.class);

        set(
                "made",
                AttributeChanges.none()
                        .without(QueueAttribute.MAX_MESSAGE_BYTES)
                        .without(QueueAttribute.RETENTION));
        clients.send(Protocol.CORE, "made", LARGE);
        clock.advance(TEN_DAYS);

        assertThat(countAfterAging("made")).isEqualTo(1);
        assertThat(engine.find("made").attributes().maxMessages()).isEqualTo(QueueAttributes.DEFAULT.maxMessages());
    }

    @Test
    void attributesAreDeletedWithQueue() throws Exception {
        clients.send(Protocol.CORE, "ended", "one");
        set("ended", AttributeChanges.none().with(QueueAttribute.MAX_MESSAGE_BYTES, 1024));
        assertThatThrownBy(() -> clients.send(Protocol.CORE, "ended", LARGE)).isInstanceOf(JMSException.class);

        engine.server().destroyQueue(SimpleString.of("ended"), null, false);

        clients.send(Protocol.CORE, "ended", LARGE);
        assertThat(engine.find("ended").attributes()).isEqualTo(QueueAttributes.UNSET);
    }

    @Test
    void attributesAreRestoredWhenAutoDeletedQueueIsRecreated() throws Exception {
        var server = engine.server();
        clients.send(Protocol.CORE, "back", "one");
        set("back", AttributeChanges.none().with(QueueAttribute.MAX_MESSAGE_BYTES, 1024));

        server.locateQueue("back").setSwept(true);
        server.destroyQueue(SimpleString.of("back"), null, true);

        server.createQueue(QueueConfiguration.of("back").setRoutingType(RoutingType.ANYCAST));
        assertThatThrownBy(() -> clients.send(Protocol.CORE, "back", LARGE)).isInstanceOf(JMSException.class);
    }

    @Test
    void attributesOutlastTheAutomaticDeletionAtAStart() throws Exception {
        var queue = QueueConfiguration.of("idle").setRoutingType(RoutingType.ANYCAST);
        engine.server()
                .createQueue(QueueConfiguration.of(queue).setAutoCreated(true).setAutoDelete(true));
        set("idle", AttributeChanges.none().with(QueueAttribute.MAX_MESSAGE_BYTES, 1024));

        restart();

        engine.server().createQueue(queue);
        assertThatThrownBy(() -> clients.send(Protocol.CORE, "idle", LARGE)).isInstanceOf(JMSException.class);
    }

    @Test
    void recordFromOlderVersionKeepsItsLimits() throws Exception {
        clients.send(Protocol.CORE, "known", "old");
        storage()
                .storeKeyValuePair(
                        new PersistedKeyValuePair(
                                RECORDS,
                                "known",
                                "{\"created\":1796000000,\"modified\":1796000001,\"maxMessages\":100000000,\"pollingWait\":0,"
                                        + "\"visibilityTimeout\":5,\"maxMessageBytes\":65536,\"retention\":345600,\"rewind\":0}"));
        restart();

        assertThatThrownBy(() -> clients.send(Protocol.CORE, "known", LARGE)).isInstanceOf(JMSException.class);
        clock.advance(TEN_DAYS);
        assertThat(countAfterAging("known")).isZero();
    }

    /** A node of an older version reads each field as a number, and rejects or deletes messages that exceed it. */
    @Test
    void unsetLimitsAreStoredAsUnreachableNumbers() throws Exception {
        clients.send(Protocol.CORE, "open", "one");
        set("open", AttributeChanges.none().with(QueueAttribute.VISIBILITY_TIMEOUT, 5));

        assertThat(storage().getPersistedKeyValuePairs(RECORDS))
                .hasEntrySatisfying(
                        "open",
                        record -> assertThat(record.getValue())
                                .matches(
                                        "\\{\"created\":\\d+,\"modified\":\\d+,\"maxMessages\":2147483647,\"pollingWait\":0,"
                                                + "\"visibilityTimeout\":5,\"maxMessageBytes\":2147483647,\"retention\":2147483647,\"rewind\":0}"));
    }

    private StorageManager storage() {
        return engine.server().getStorageManager();
    }
}
