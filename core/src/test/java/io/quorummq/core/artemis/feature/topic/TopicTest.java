/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Page;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a publish reaches every subscription whose tags match, regardless of the kind of subscription. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicTest {
    private Path home;
    private TestEngine engine;
    private TestTopics topics;

    @BeforeAll
    void open(@TempDir Path directory) {
        home = directory;
        engine = TestEngine.inMemory(home);
        topics = new TestTopics(engine);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    @Test
    void queuesReceiveCopiesOfMessagesWithMatchingTags() {
        topics.create("news");
        for (var queue : new String[] {"all", "sport", "politics"}) {
            engine.create(queue, QueueAttributes.DEFAULT);
        }
        topics.subscribe("news", "to-all", "all");
        topics.subscribe("news", "to-sport", "sport", "football", "tennis");
        topics.subscribe("news", "to-politics", "politics", "vote");

        topics.publish("news", "goal", "football", "europe");
        topics.publish("news", "result", "vote");

        assertThat(engine.take("all", 2)).containsExactly("goal", "result");
        assertThat(engine.take("sport", 1)).containsExactly("goal");
        assertThat(engine.take("politics", 1)).containsExactly("result");
    }

    @Test
    void subscriptionSettingsSurviveARestart() {
        topics.create("levels");
        engine.create("levels-queue", QueueAttributes.DEFAULT);
        var queue = new SubscriptionTarget.QueueTarget(new QueueName("levels-queue"), RetryPolicy.BACKOFF_RETRY);
        var signed = httpTarget("http://127.0.0.1/", SignatureKey.of("whsec_a2V5"));
        var underscore = httpTarget("http://my_service/", SignatureKey.of("key"));
        var plain = httpTarget("http://127.0.0.1/", new SignatureKey("whsec_a2V5", false));
        subscribeToLevels("a", plain);
        subscribeToLevels("d", queue);
        subscribeToLevels("e", signed);
        subscribeToLevels("f", underscore);

        engine.restart();

        assertThat(topics.domain().subscriptions(topics.domain().get(new TopicName("levels"))))
                .extracting(Subscription::target)
                .containsExactly(plain, queue, signed, underscore);
    }

    private void subscribeToLevels(String name, SubscriptionTarget target) {
        topics.subscribe("levels", name, target, SubscriptionFilter.ALL);
    }

    private static SubscriptionTarget httpTarget(String url, SignatureKey key) {
        return new SubscriptionTarget.HttpTarget(
                URI.create(url), RetryPolicy.BACKOFF_RETRY, ContentFormat.JSON, Optional.empty(), Optional.of(key));
    }

    @Test
    void pendingPushWaitsInItsSubscription() throws Exception {
        topics.create("alerts");
        var pushed = topics.subscribeHttp("alerts", "hook");

        topics.publish("alerts", "fire");

        await().until(() -> topics.domain().count(pushed) == 1);
        assertThat(topics.pendingBodies(pushed)).containsExactly("fire");
    }

    @Test
    void subscriptionsSurviveRestart() throws Exception {
        topics.create("lasting");
        engine.create("kept", QueueAttributes.DEFAULT);
        topics.subscribe("lasting", "to-queue", "kept", "a");
        var pushed = topics.subscribeHttp("lasting", "hook");
        topics.publish("lasting", "before", "a");
        var declared = topics.create("DLQ"); // broker.xml declares this name as a queue.

        engine.restart();
        topics.publish("lasting", "after", "a");
        topics.publish("lasting", "other", "b");

        assertThat(engine.take("kept", 2)).containsExactly("before", "after");
        assertThat(topics.pendingBodies(pushed)).containsExactly("before", "after", "other");
        assertThat(topics.domain().subscription(pushed.topic(), pushed.name())).isEqualTo(pushed);
        assertThat(topics.domain().get(declared.name())).isEqualTo(declared);
    }

    @Test
    void confirmedChangesSurviveCrash(@TempDir Path crashed) throws Exception {
        var topic = topics.create("crash").name();
        engine.create("survivor", QueueAttributes.DEFAULT);
        topics.subscribe("crash", "to-queue", "survivor", "a");
        var kept = topics.subscribeHttp("crash", "kept");
        var ended = topics.subscribeHttp("crash", "ended");
        topics.publish("crash", "text", "a");
        var gone = topics.create("gone").name();
        now(topics.domain().delete(gone));
        now(topics.domain().unsubscribe(topic, ended.name()));
        now(topics.domain().unsubscribe(topic, new SubscriptionName("to-queue")));
        // Simulates a crash between creating the queue and storing the subscription.
        engine.server()
                .createQueue(QueueConfiguration.of("quorummq.push.subsc-unborn")
                        .setAddress("crash")
                        .setRoutingType(RoutingType.MULTICAST));

        TestEngine.copy(home, crashed);

        try (var next = TestEngine.inMemory(crashed)) {
            var found = new TestTopics(next);
            assertThat(found.domain()
                            .subscriptions(topic, new Page.Query("", 0, 50))
                            .items())
                    .containsExactly(kept);
            assertThat(next.broker().topics().find(gone)).isEmpty();
            assertThat(found.pendingBodies(kept)).containsExactly("text");
            assertThat(next.take("survivor", 1)).containsExactly("text");
            assertThat(next.server().locateQueue("quorummq.push.subsc-unborn")).isNull();
            found.publish("crash", "later");
            assertThat(found.pendingBodies(kept)).containsExactly("text", "later");
            assertThat(next.counts("survivor").active()).isZero();
        }
    }

    @Test
    void topicExistsUntilItIsDeleted() {
        var topic = topics.create("short");
        assertThat(topics.domain().get(new TopicName("SHORT"))).isEqualTo(topic);
        var subscription = topics.subscribeHttp("short", "hook");

        assertThatThrownBy(() -> now(topics.domain().delete(topic.name())))
                .hasMessageContaining("topic has subscription");
        now(topics.domain().unsubscribe(topic.name(), subscription.name()));
        now(topics.domain().delete(topic.name()));

        assertThatThrownBy(() -> topics.domain().get(topic.name())).hasMessageContaining("topic is not existed");
    }
}
