/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.Tags;
import io.quorummq.core.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each subscription gets one copy of a publish with a deduplication id, however often it is retried. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PublishOnceTest {
    private TestEngine engine;
    private TestTopics topics;

    @BeforeAll
    void start(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
        topics = new TestTopics(engine);
    }

    @AfterAll
    void stop() {
        engine.close();
    }

    @Test
    void retryReturnsSameIdsAndStoresNothingAcrossRestart() throws Exception {
        createWithQueue("news", "news-copies");
        var hook = topics.subscribeHttp("news", "hook");
        try (var connection = engine.core("reader");
                var session = connection.createSession()) {
            session.createDurableConsumer(session.createTopic("of-jms"), "all").close();
        }
        var first = publishOnce("news", "id-1", "a", "b");
        var ofJms = publishOnce("of-jms", "id-1", "a");

        assertThat(publishOnce("news", "id-1", "a", "b")).isEqualTo(first).doesNotHaveDuplicates();
        engine.restart();
        assertThat(publishOnce("news", "id-1", "a", "b")).isEqualTo(first);
        assertThat(publishOnce("of-jms", "id-1", "a")).isEqualTo(ofJms).doesNotContainAnyElementsOf(first);

        assertThat(publishOnce("news", "id-2", "last")).doesNotContainAnyElementsOf(first);
        assertThat(engine.take("news-copies", 3)).containsExactly("a", "b", "last");
        assertThat(topics.pendingBodies(hook)).containsExactly("a", "b", "last");
    }

    @Test
    void publishCountsAgainstTheRateOfTheTenantButItsRetryDoesNot() {
        createWithQueue("counted", "counted-copies");
        var body = "x".repeat(50_000);
        var tenants = engine.broker().tenants().orElseThrow();
        var tenant = engine.gate("counted-copies").rules().tenant();
        publishOnce("counted", "first", body);
        now(tenants.change(TenantName.DEFAULT, known -> known.with(Map.of(Quota.BYTES, 1024L))));
        try {
            publishOnce("counted", "first", body);
            assertThat(tenant.rate().nanosUntilFree()).isZero();

            publishOnce("counted", "second", body);
            assertThat(tenant.rate().nanosUntilFree()).isPositive();
        } finally {
            now(tenants.change(TenantName.DEFAULT, known -> known.with(Map.of(Quota.BYTES, (long) Quota.NONE))));
        }
    }

    @Test
    void concurrentPublishesAreStoredOnce() {
        createWithQueue("race", "race-copies");

        var racing = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> publishOnce("race", "id", "x"), task -> new Thread(task).start()))
                .limit(8)
                .toList();

        assertThat(racing.stream().map(CompletableFuture::join).distinct()).hasSize(1);
        topics.publish("race", "last");
        assertThat(engine.take("race-copies", 2)).containsExactly("x", "last");
    }

    @Test
    void rejectedPublishLeavesItsIdUnusedAndRetryIgnoresFullQueue() {
        topics.create("late");
        engine.create("late-copies", TestQueueAttributes.maxMessages(1));
        assertThatThrownBy(() -> publishOnce("late", "id", "x")).hasRootCauseInstanceOf(CmqException.class);
        topics.subscribe("late", "copies", "late-copies");

        var first = publishOnce("late", "id", "x");

        assertThat(engine.receiveFrom("late-copies", 1, Duration.ofSeconds(10))).hasSize(1);
        assertThatThrownBy(() -> publishOnce("late", "other", "y")).hasRootCauseInstanceOf(CmqException.class);
        assertThat(publishOnce("late", "id", "x")).isEqualTo(first);
    }

    @Test
    void idsOfQueueAndOfDeletedTopicWithSameNameDoNotCount() {
        var queue = engine.create("both", TestQueueAttributes.visibility(30));
        now(engine.broker().sendOnce(queue, List.of(new NewMessage("sent", Duration.ZERO)), new DeduplicationId("id")));
        createWithQueue("both", "both-copies");
        publishOnce("both", "id", "old");
        now(topics.domain().unsubscribe(new TopicName("both"), new SubscriptionName("copies")));
        now(topics.domain().delete(new TopicName("both")));
        topics.create("both");
        topics.subscribe("both", "copies", "both-copies");

        publishOnce("both", "id", "new");

        assertThat(engine.take("both-copies", 2)).containsExactly("old", "new");
    }

    private void createWithQueue(String topic, String queue) {
        engine.create(queue, TestQueueAttributes.visibility(30));
        topics.create(topic);
        topics.subscribe(topic, "copies", queue);
    }

    private List<MessageId> publishOnce(String topic, String id, String... bodies) {
        var messages = Stream.of(bodies)
                .map(body -> new PublishedMessage(body, new Tags(List.of()), Optional.empty()))
                .toList();
        return now(topics.domain().publishOnce(new TopicName(topic), messages, new DeduplicationId(id)));
    }
}
