/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.push;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.artemis.feature.push.PushQueueTest.RecordingPushListener;
import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a real engine that a subscription delivers only on the permission of its owner. No endpoint is ever called. */
class SubscriptionOwnerTest {
    private static final Duration LEASE = Duration.ofSeconds(20);
    private static final TopicName NEWS = new TopicName("news");
    private static final SubscriptionName NAME = new SubscriptionName("partner-feed");
    private static final String PARTNER = "partner";

    private final SettableClock clock = SettableClock.stopped();
    private TestEngine engine;
    private TestTopics topics;

    @BeforeEach
    void open(@TempDir Path home) {
        engine = TestEngine.withClock(clock, home);
        topics = new TestTopics(engine);
        topics.create("news");
        engine.create();
        grant(PARTNER, AddressRole.CONSUME.on("news"));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void webhookKeepsItsMessagesForDaysWithoutAnAttemptUntilThePermissionReturns() {
        var opened = new RecordingPushListener(engine);
        var subscription = subscribe(PARTNER, webhook("a"));
        var queue = opened.of(subscription);
        var waiting = queue.take(8, LEASE).toCompletableFuture();

        grant(PARTNER, AddressRole.SEND.on("news"));
        topics.publish("news", "kept");
        await().until(() -> engine.gate("quorummq.push." + subscription.id()).activeCount() == 1);
        clock.advance(Duration.ofDays(3));

        await().during(Duration.ofMillis(1500)).until(() -> !waiting.isDone());
        assertThat(holdReason()).contains("its owner partner lacks the permission consume on the topic");
        grant(PARTNER, AddressRole.CONSUME.on("news"));
        assertThat(now(waiting)).extracting(PushMessage::attempt).containsExactly(1);
    }

    @Test
    void heldWebhookEndsItsRequestWhenItIsDeleted() {
        var opened = new RecordingPushListener(engine);
        var queue = opened.of(subscribe(PARTNER, webhook("a")));
        engine.credentials().remove(PARTNER);
        var waiting = queue.take(8, LEASE);

        now(topics.domain().unsubscribe(NEWS, NAME));

        assertThat(now(waiting)).isEmpty();
    }

    @Test
    void queueSubscriptionKeepsItsMessagesAcrossARestartAndDeliversThemInOrderToANewOwner() {
        var subscription = subscribe(PARTNER, new SubscriptionTarget.QueueTarget(TestEngine.ORDERS));
        var bodies = IntStream.range(0, 120).mapToObj(Integer::toString).toList();
        topics.publish("news", bodies.get(0));

        engine.credentials().remove(PARTNER);
        bodies.subList(1, 110).forEach(body -> topics.publish("news", body));
        engine.restart();

        assertThat(holdReason()).contains("its owner partner does not exist");
        await().until(() -> topics.domain().count(subscription) == 109);
        assertThat(engine.gate().getMessageCount()).isOne();
        grant("successor", AddressRole.CONSUME.on("news"));
        change("", UnaryOperator.identity(), Optional.of("successor"));
        bodies.subList(110, 120).forEach(body -> topics.publish("news", body));
        assertThat(engine.take("orders", bodies.size())).isEqualTo(bodies);
        await().until(() -> topics.domain().count(subscription) == 0);

        now(topics.domain().unsubscribe(NEWS, NAME));
        assertThat(engine.server().locateQueue("quorummq.push." + subscription.id()))
                .isNull();
    }

    @Test
    void heldSubscriptionKeepsNoMoreMessagesThanItsQueueMayHave() {
        engine.create("small", TestQueueAttributes.maxMessages(2));
        var subscription = subscribe(PARTNER, new SubscriptionTarget.QueueTarget(new QueueName("small")));
        engine.credentials().remove(PARTNER);
        topics.publish("news", "one");
        topics.publish("news", "two");
        await().until(() -> topics.domain().count(subscription) == 2);

        assertThatThrownBy(() -> topics.publish("news", "three")).hasMessageContaining("held messages for queue small");
    }

    @Test
    void webhookOfANewOwnerPushesItsOldBacklogAfterARestart() {
        var subscription = subscribe(PARTNER, webhook("a"));
        engine.credentials().remove(PARTNER);
        topics.publish("news", "kept");
        clock.advance(Duration.ofDays(3));
        grant("successor", AddressRole.CONSUME.on("news"));
        change("", UnaryOperator.identity(), Optional.of("successor"));

        engine.restart();

        assertThat(now(new RecordingPushListener(engine).of(subscription).take(8, LEASE)))
                .hasSize(1);
    }

    @Test
    void largeAndDelayedMessagesAreHeldToo() throws Exception {
        subscribe(PARTNER, new SubscriptionTarget.QueueTarget(TestEngine.ORDERS));
        var large = "x".repeat(300_000);
        engine.create("roomy", QueueAttributes.UNSET);
        change("", target -> new SubscriptionTarget.QueueTarget(new QueueName("roomy")), Optional.empty());
        grant(PARTNER, AddressRole.SEND.on("news"));
        try (var connection = engine.core()) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createTopic("news"));
            producer.send(session.createTextMessage(large));
            producer.setDeliveryDelay(Duration.ofHours(1).toMillis());
            producer.send(session.createTextMessage("delayed"));
            assertThat(engine.gate("roomy").getMessageCount()).isZero();

            grant(PARTNER, AddressRole.CONSUME.on("news"));

            var consumer = session.createConsumer(session.createQueue("roomy"));
            assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo(large);
            assertThat(consumer.receiveNoWait()).isNull();
            clock.advance(Duration.ofHours(2));
            assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo("delayed");
        }
    }

    @Test
    void heldMessagesReachAQueueOnAnotherShard(@TempDir Path directory) throws Exception {
        try (var shards = new ForwardingShards(directory, TestEngine::inMemory)) {
            var near = new TestTopics(shards.source);
            var partner = engine.credentials().get(PARTNER);
            shards.source.credentials().put(PARTNER, partner);
            near.create("news");
            shards.owner.create("far-inbox", QueueAttributes.UNSET);
            var target = new SubscriptionTarget.QueueTarget(new QueueName("far-inbox"));
            var subscription =
                    now(near.domainOf(PARTNER).subscribe(NEWS, NAME, target, SubscriptionFilter.ALL, Optional.empty()));

            shards.source.credentials().remove(PARTNER);
            near.publish("news", "kept");
            await().until(() -> near.domain().count(subscription) == 1);
            shards.source.credentials().put(PARTNER, partner);

            assertThat(shards.owner.take("far-inbox", 1)).containsExactly("kept");
        }
    }

    @Test
    void subscriptionOfAnEarlierLevelKeepsDeliveringAndOnlyItsCreatorMayChangeIt() {
        engine.featureLevel(FeatureLevel.SUBSCRIPTION_OWNERS - 1);
        assertThat(subscribe(PARTNER, webhook("a")).owner()).isEmpty();
        assertThatThrownBy(() -> change("", UnaryOperator.identity(), Optional.of(PARTNER)))
                .hasMessageContaining("until every node is upgraded");
        engine.featureLevel(FeatureLevel.SUBSCRIPTION_OWNERS);
        grant("other", AddressRole.CONSUME.on("news"));

        engine.credentials().remove(PARTNER);
        assertThat(holdReason()).isEmpty();
        assertThatThrownBy(() -> change("other", target -> webhook("b"), Optional.empty()))
                .hasMessageContaining("owns");

        grant(PARTNER, AddressRole.CONSUME.on("news"));
        assertThat(change(PARTNER, target -> webhook("b"), Optional.empty()).owner())
                .isPresent();
    }

    @Test
    void managerWhoRedirectsAWebhookTakesItOverAndCannotPassItOn() {
        var other = TestEngine.CREDENTIAL.secretId();
        grant("manager", Credential.FULL_ACCESS);
        subscribe(PARTNER, webhook("a"));

        var redirected = change("manager", target -> webhook("b"), Optional.empty());

        assertThat(redirected.owner().orElseThrow().id()).isEqualTo("manager");
        assertThatThrownBy(() -> change("manager", UnaryOperator.identity(), Optional.of(other)))
                .hasMessageContaining(Credential.ADMINISTRATOR);
    }

    @Test
    void externalUserCannotOwnAWebhookBecauseItsRemovalIsInvisible() {
        assertThatThrownBy(() -> subscribe("external:alice " + AddressRole.CONSUME.on("news"), webhook("a")))
                .hasMessageContaining("removed from the directory");
    }

    private void grant(String user, String role) {
        engine.credentials().put(user, new Credential(user, "keyOfTheTestUser").withRoles(List.of(role)));
    }

    private Subscription subscribe(String user, SubscriptionTarget target) {
        return now(topics.domainOf(user).subscribe(NEWS, NAME, target, SubscriptionFilter.ALL, Optional.empty()));
    }

    private Subscription change(String user, UnaryOperator<SubscriptionTarget> target, Optional<String> owner) {
        return now(topics.domainOf(user).change(NEWS, NAME, target, UnaryOperator.identity(), owner));
    }

    private Optional<String> holdReason() {
        return topics.domain().holdReason(topics.domain().subscription(NEWS, NAME));
    }

    private static SubscriptionTarget webhook(String path) {
        return new SubscriptionTarget.HttpTarget(
                URI.create("http://receiver.example/" + path),
                RetryPolicy.BACKOFF_RETRY,
                ContentFormat.SIMPLIFIED,
                Optional.<QueueName>empty(),
                Optional.empty());
    }
}
