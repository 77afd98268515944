/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.transformer.AddHeadersTransformer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the diverts of a spread tenant neither drop a dead letter nor multiply a message without end. */
final class DivertsAcrossShardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private ForwardingShards shards;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        // This heap allows 1 MB for each forwarded message.
        var settings = EngineSettings.of(Map.of(), new MemoryBudget(256 << 20, 32 << 20));
        shards = new ForwardingShards(
                directory, home -> TestEngine.with(home, "<max-delivery-attempts>1</max-delivery-attempts>", settings));
    }

    @AfterEach
    void stop() {
        shards.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 200_000})
    void deadLetterThatADivertOfTheOwnerPassesToNoQueueIsKept(int length) throws Exception {
        // The dead letters of that address take the same way, so only the last resort can store the message.
        var settings = """
                <address-setting match="near"><dead-letter-address>far-dead</dead-letter-address></address-setting>
                <address-setting match="far-dead"><dead-letter-address>far-dead</dead-letter-address></address-setting>
                """;
        configure(settings, divert("far-dead", "far-news", true));
        new TestTopics(shards.owner).create("far-dead");
        new TestTopics(shards.owner).create("far-news");

        deadLetter("x".repeat(length));

        assertThat(shards.drain("far-dead", 1)).containsExactly("x".repeat(length));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterThatIsDivertedToATopicWithoutSubscribersIsKeptOnce(boolean isExclusive) throws Exception {
        configure("", divert("DLQ", "far-alerts", isExclusive));
        new TestTopics(shards.owner).create("far-alerts");

        deadLetter("poison");

        assertDeadLetters(1);
        assertThat(shards.source.take("DLQ", 1)).containsExactly("poison");
    }

    @ParameterizedTest
    @CsvSource({"expired, near::near, near", "far-expired, near::near, near", "expired, o'hare, o'hare"})
    void messageSentToAnUnusualNameReachesItsAutomaticExpiryQueue(String target, String name, String source)
            throws Exception {
        var settings = """
                <address-setting match="%s">
                  <expiry-address>%s</expiry-address><auto-create-expiry-resources>true</auto-create-expiry-resources>
                </address-setting>
                """.formatted(source, target);
        configure(settings, "");

        try (var connection = shards.source.core()) {
            var session = connection.createSession();
            session.createProducer(session.createQueue(name)).send(session.createMessage());
        }
        await().atMost(PATIENCE).until(() -> shards.source.gate(source).expireReferences((Filter) null) == 1);

        var server = (target.equals("expired") ? shards.source : shards.owner).server();
        await().atMost(PATIENCE)
                .until(
                        () -> server.locateQueue("EXP." + source),
                        queue -> queue != null && queue.getMessageCount() == 1);
    }

    /** The engine's check of the lock order fails this test if the outbox is created under the notification lock. */
    @Test
    void notificationIsDivertedToAnotherShard() throws Exception {
        configure("", divert("activemq.notifications", "far-audit", false));
        shards.owner.create("far-audit", QueueAttributes.DEFAULT);

        shards.source.core().close();

        await().atMost(PATIENCE).until(() -> shards.owner.gate("far-audit").getMessageCount() > 0);
    }

    @Test
    void unroutableNotificationIsNotForwardedToADeadLetterAddress() throws Exception {
        configure("""
                <address-setting match="activemq.#">
                  <dead-letter-address>far-dead</dead-letter-address><send-to-dla-on-no-route>true</send-to-dla-on-no-route>
                </address-setting>
                """, "");

        shards.source.core().close();

        assertThat(shards.source.broker().outboxes()).isEmpty();
    }

    @Test
    void onlyCopyOfADeadLetterIsKeptEvenIfItsDivertIsNotExclusive() throws Exception {
        var settings =
                "<address-setting match='near'><dead-letter-address>dead</dead-letter-address></address-setting>";
        configure(settings, divert("dead", "far-alerts", false));
        new TestTopics(shards.source).create("dead");
        new TestTopics(shards.owner).create("far-alerts");

        deadLetter("poison");

        assertDeadLetters(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"far-missing", "alerts"})
    void rejectedCopyOfADeadLetterIsNotCopiedAgain(String target) throws Exception {
        configure("", divert("DLQ", target, false));
        var small = AttributeChanges.none().with(QueueAttribute.MAX_MESSAGE_BYTES, 1024);
        shards.owner.create("far-small", small.applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
        var topics = new TestTopics(shards.source);
        topics.create("alerts");
        topics.subscribe("alerts", "all", "far-small");

        deadLetter("x".repeat(2000));

        assertDeadLetters(2);
    }

    @Test
    void rejectedCopyGoesToTheExistingQueueOfTheDeadLetterAddress() throws Exception {
        var settings = """
                <address-setting match="near"><dead-letter-address>dead</dead-letter-address></address-setting>
                <address-setting match="far-missing"><dead-letter-address>dead</dead-letter-address></address-setting>
                """;
        configure(settings, divert("dead", "far-missing", false));
        var server = shards.source.server();
        server.createQueue(QueueConfiguration.of("letters").setAddress("dead").setRoutingType(RoutingType.ANYCAST));

        deadLetter("poison");

        await().atMost(PATIENCE).until(() -> shards.source.gate("letters").getMessageCount() == 2);
        assertThat(shards.source.gate("dead")).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "1200000, far, false, far",
        "1200000, news, false, DLQ",
        "2000000, far, false, dead.DLQ",
        "2000000, news, false, dead.DLQ",
        "2000000, far, true, dead.DLQ"
    })
    void largeDeadLetterLeavesItsQueueThroughADivertOrATopic(int bytes, String next, boolean autoCreates, String target)
            throws Exception {
        var settings = """
                <address-setting match="near">
                  <dead-letter-address>dead</dead-letter-address><expiry-address>dead</expiry-address>
                  <auto-create-dead-letter-resources>%s</auto-create-dead-letter-resources>
                </address-setting>
                """.formatted(autoCreates);
        configure(settings, divert("dead", next, true));
        shards.owner.create("far", QueueAttributes.DEFAULT);
        var topics = new TestTopics(shards.source);
        topics.create("dead");
        topics.create("news");
        topics.subscribe("news", "all", "far");

        try (var connection = shards.source.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var queue = session.createQueue("near");
            var large = session.createBytesMessage();
            large.writeBytes(new byte[bytes]);
            session.createProducer(queue).send(large, DeliveryMode.PERSISTENT, 4, 1);
            session.createProducer(queue).send(large, DeliveryMode.PERSISTENT, 4, 0);
            session.commit();
            assertThat(session.createConsumer(queue).receive(PATIENCE.toMillis()))
                    .isNotNull();
            session.rollback();
        }

        await().atMost(PATIENCE).until(() -> shards.source.gate("near").getMessageCount() == 0);
        // The owner applies maxMsgSize to the copy of a subscription, and returns it as undeliverable.
        var engine = target.equals("far") ? shards.owner : shards.source;
        await().atMost(PATIENCE).until(() -> engine.gate(target).getMessageCount() == 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_200_000, 2_000_000})
    void producerThatImitatesADeadLetterGetsTheErrorOfADivert(int bytes) throws Exception {
        configure("", divert("near", "far", true));
        var topics = new TestTopics(shards.source);
        topics.create("news");
        topics.subscribe("news", "all", "near");

        try (var connection = shards.source.core()) {
            var session = connection.createSession();
            var large = session.createBytesMessage();
            large.writeBytes(new byte[bytes]);
            large.setStringProperty("_AMQ_DEAD_LETTER_REASON", "imitated");
            large.setStringProperty("_AMQ_ORIG_QUEUE", "orders");

            for (var destination : List.of(session.createQueue("near"), session.createTopic("news"))) {
                assertThatThrownBy(() -> session.createProducer(destination).send(large))
                        .hasMessageContaining("allowed for an address on another");
            }
        }
    }

    @Test
    void forwardedMessageThatImitatesADeadLetterIsLimitedLikeAnyOther() throws Exception {
        var enlarging = """
                <transformer><class-name>%s</class-name><property key="padding" value="%s"/></transformer></divert>
                """.formatted(AddHeadersTransformer.class.getName(), "x".repeat(60_000));
        configure("", divert("far", "near", true).replace("</divert>", enlarging));
        shards.send("near", List.of("creates the queue"));

        try (var connection = shards.source.core()) {
            var session = connection.createSession();
            var large = session.createBytesMessage();
            large.writeBytes(new byte[1_000_000]);
            large.setStringProperty("_AMQ_DEAD_LETTER_REASON", "imitated");
            large.setStringProperty("_AMQ_ORIG_QUEUE", "orders");
            session.createProducer(session.createQueue("far")).send(large);
        }

        assertDeadLetters(1);
    }

    @ParameterizedTest
    @CsvSource({"far, false, far", "news, false, far", "far, true, near"})
    void copyThatNoOutboxTakesIsRedrivenToItsTargetUnlessItIsTheDeadLetterItself(
            String next, boolean isExclusive, String redrivenTo) throws Exception {
        configure("", divert("DLQ", next, isExclusive));
        var topics = new TestTopics(shards.source);
        topics.create("news");
        topics.subscribe("news", "all", "far");

        // Core stores two bytes per character.
        deadLetter("x".repeat(1_000_000));

        var kept = await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> shards.source.gate("DLQ.DLQ").peekFirstMessage(), Objects::nonNull);
        assertThat(MessageMapper.deadLetter(kept.getMessage()).map(DeadLetter::sourceQueue))
                .contains(redrivenTo);
    }

    @Test
    void deadLetterThatArisesWhileATopicIsCopiedHasTheLargerSizeLimit() throws Exception {
        configure("<address-setting match='near'><dead-letter-address>far</dead-letter-address></address-setting>", "");
        shards.owner.create("far", QueueAttributes.DEFAULT);
        shards.source.server().createQueue(QueueConfiguration.of("near").setEnabled(false));
        var topics = new TestTopics(shards.source);
        topics.create("news");
        topics.subscribe("news", "all", "near");

        try (var connection = shards.source.core()) {
            var session = connection.createSession();
            var large = session.createBytesMessage();
            large.writeBytes(new byte[1_200_000]);
            session.createProducer(session.createTopic("news")).send(large);
        }

        await().atMost(PATIENCE).until(() -> shards.owner.gate("far").getMessageCount() == 1);
    }

    @Test
    void cycleOfDivertsEndsWithADeadLetter() throws Exception {
        configure("", divert("near", "far", false) + divert("far", "near", false));
        shards.owner.create("far", QueueAttributes.DEFAULT);

        shards.send("near", List.of("round"));

        assertDeadLetters(1);
        assertThat(shards.source.counts("near").active()).isEqualTo(9);
        assertThat(shards.owner.counts("far").active()).isEqualTo(8);
    }

    private static String divert(String from, String to, boolean isExclusive) {
        return """
               <divert name="%s-divert"><address>%1$s</address><exclusive>%s</exclusive>
               <forwarding-address>%s</forwarding-address></divert>""".formatted(from, isExclusive, to);
    }

    private void configure(String addressSettings, String diverts) throws Exception {
        var added = addressSettings + "</address-settings><diverts>" + diverts + "</diverts>";
        for (var engine : List.of(shards.source, shards.owner)) {
            engine.apply(xml -> xml.replace("</address-settings>", added));
        }
    }

    private void deadLetter(String body) throws Exception {
        shards.send("near", List.of(body));
        try (var connection = shards.source.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            assertThat(session.createConsumer(session.createQueue("near")).receive(PATIENCE.toMillis()))
                    .isNotNull();
            session.rollback();
        }
        await().atMost(PATIENCE).until(() -> shards.source.gate("near").getMessageCount() == 0);
    }

    private void assertDeadLetters(int count) {
        await().atMost(PATIENCE).until(() -> shards.source.gate("DLQ").getMessageCount() >= count);
        // A message can pass to the outbox that was examined first.
        shards.awaitForwarded();
        shards.awaitForwarded();
        assertThat(shards.source.counts("DLQ").active()).isEqualTo(count);
    }
}
