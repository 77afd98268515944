/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.push;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.push.PushQueue;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.RoutingKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Tags;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests on a real engine how messages wait to be pushed and how their attempts are counted. No endpoint is ever called.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PushQueueTest {
    private static final Duration LEASE = Duration.ofSeconds(20);

    private final SettableClock clock = SettableClock.stopped();
    private TestEngine engine;
    private TestTopics topics;
    private RecordingPushListener opened;

    @BeforeAll
    void open(@TempDir Path home) {
        engine = TestEngine.with(
                home,
                "</address-setting><address-setting match=\"lossy\"><dead-letter-address></dead-letter-address>"
                        + "</address-setting><address-setting match=\"undeclared\">"
                        + "<dead-letter-address>undeclared-letters</dead-letter-address>"
                        + "</address-setting><address-setting match=\"keyed\">"
                        + "<default-last-value-key>key</default-last-value-key>"
                        + "<default-consumers-before-dispatch>2</default-consumers-before-dispatch>",
                EngineSettings.of(Map.of("pushed-bytes-max", "100000")),
                clock);
        topics = new TestTopics(engine);
        opened = new RecordingPushListener(engine);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    @Test
    void messageIsDeliveredWithLabelsAndRemovedWhenDeleted() {
        var queue = subscribed("labels", Optional.empty());
        var id = topics.publish(
                "labels", new PublishedMessage("hi", new Tags(List.of("a", "b")), Optional.of(new RoutingKey("x.y"))));

        var message = take(queue);

        assertThat(message.id()).isEqualTo(id);
        assertThat(message.body().get().text()).isEqualTo("hi");
        assertThat(message.tags()).containsExactly("a", "b");
        assertThat(message.routingKey()).contains("x.y");
        assertThat(message.attempt()).isOne();
        assertThat(message.published()).isEqualTo(clock.instant().truncatedTo(ChronoUnit.MILLIS));
        assertThat(message.leasedUntil()).isEqualTo(message.published().plus(LEASE));
        now(queue.delete(message));
        assertThat(count(queue)).isZero();
    }

    @Test
    void queueDefaultsOfTheTopicDoNotStopPushes() {
        var queue = subscribed("keyed", Optional.empty());
        var id = topics.publish("keyed", "text");

        assertThat(take(queue).id()).isEqualTo(id);
    }

    /** The second delay is long enough for the message to be held in a bucket. */
    @Test
    void postponedMessageIsRedeliveredWhenDueWithSameIdAndCount() {
        var queue = subscribed("retries", Optional.empty());
        var id = topics.publish("retries", "again", "tag");
        var attempt = 1;
        for (var wait : List.of(Duration.ofSeconds(4), Duration.ofSeconds(512))) {
            now(queue.postpone(take(queue), wait));
            assertThat(count(queue)).isOne();
            assertThat(gate(queue).getDeliveringCount()).isZero();
            var next = queue.take(8, LEASE).toCompletableFuture();

            clock.advance(wait.minusMillis(1));
            await().during(Duration.ofMillis(1100)).until(() -> !next.isDone());
            clock.advance(Duration.ofMillis(1));

            var message = now(next).get(0);
            attempt++;
            assertThat(message.id()).isEqualTo(id);
            assertThat(message.attempt()).isEqualTo(attempt);
            assertThat(message.tags()).containsExactly("tag");
            now(queue.releaseUnattempted(message));
        }
    }

    @Test
    void releasedMessageIsRedeliveredImmediatelyWithoutCountingAttempt() {
        var queue = subscribed("unposted", Optional.empty());
        topics.publish("unposted", "later");

        for (var i = 0; i < 3; i++) {
            var message = take(queue);
            assertThat(message.attempt()).isOne();
            now(queue.releaseUnattempted(message));
        }
    }

    @Test
    void attemptCountSurvivesRestart() {
        var queue = subscribed("lasting", Optional.empty());
        topics.publish("lasting", "near");
        topics.publish("lasting", "far");
        topics.publish("lasting", "leased");
        now(queue.postpone(take(queue), Duration.ofSeconds(8)));
        now(queue.postpone(take(queue), Duration.ofSeconds(512)));
        take(queue);

        engine.restart();
        opened = new RecordingPushListener(engine);
        var again = opened.of(queue.subscription());
        var early = again.take(8, LEASE).toCompletableFuture();
        await().during(Duration.ofMillis(300)).until(() -> !early.isDone());
        await().until(() ->
                topics.domain().pushStatus(again.subscription()).orElseThrow().awaitsFirstSuccess(clock.millis()));
        clock.advance(Duration.ofSeconds(512));

        var bodies = new TreeSet<String>();
        var messages = now(early);
        while (bodies.size() < 3) {
            for (var message : messages) {
                assertThat(message.attempt()).isEqualTo(2);
                bodies.add(message.body().get().text());
                now(again.delete(message));
            }
            messages = bodies.size() < 3 ? now(again.take(8, LEASE)) : List.of();
        }
        assertThat(bodies).containsExactly("far", "leased", "near");
    }

    @Test
    void failedPushUsesSubscriptionDlqThenConfiguredDlqThenIsDiscarded() {
        engine.create("own-letters", QueueAttributes.DEFAULT);
        var own = subscribed("kept", Optional.of(new QueueName("own-letters")));
        var usual = subscribed("usual", Optional.empty());
        var lossy = subscribed("lossy", Optional.empty());
        opened.gaveUp.clear();
        for (var queue : List.of(own, usual, lossy)) {
            topics.publish(
                    queue.subscription().topic().value(),
                    "of " + queue.subscription().topic());
            now(queue.deadLetter(take(queue)));
            assertThat(count(queue)).isZero();
        }

        assertThat(opened.gaveUp).containsExactly(true, true, false);
        var dead = engine.receiveFrom("own-letters", 1, Duration.ofSeconds(5)).get(0);
        assertThat(dead.body()).isEqualTo("of kept");
        assertThat(dead.deadLetter().orElseThrow().reason()).isEqualTo("not taken in 1 attempts");
        assertThat(engine.take("DLQ", 1)).containsExactly("of usual");
    }

    @Test
    void failedPushCreatesTheQueueOfItsDeadLetterAddress() {
        var queue = subscribed("undeclared", Optional.empty());
        topics.publish("undeclared", "kept");

        now(queue.deadLetter(take(queue)));

        assertThat(engine.take("undeclared-letters", 1)).containsExactly("kept");
    }

    @Test
    void messageStaysInQueueWhenDeadLetteringFails() {
        engine.create("broken-letters", QueueAttributes.DEFAULT);
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeMessageRoute(
                    Message message, RoutingContext context, boolean direct, boolean rejectDuplicates)
                    throws ActiveMQException {
                if (message.getAddress().equals("broken-letters")) {
                    throw new ActiveMQException("out of order");
                }
            }
        });
        var queue = subscribed("troubled", Optional.of(new QueueName("broken-letters")));
        topics.publish("troubled", "stays");

        assertThatThrownBy(() -> now(queue.deadLetter(take(queue)))).hasMessageContaining("out of order");

        var again = take(queue);
        assertThat(again.attempt()).isEqualTo(2);
        assertThat(count(queue)).isOne();
        now(queue.delete(again));
    }

    @Test
    void oversizedMessageIsDeadLetteredUnreadAndNextOneIsDelivered() throws Exception {
        engine.create("large-letters", QueueAttributes.DEFAULT);
        var queue = subscribed("large", Optional.of(new QueueName("large-letters")));
        try (var connection = engine.core();
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            var large = session.createBytesMessage();
            large.writeBytes(new byte[(17 << 20)]);
            session.createProducer(session.createTopic("large")).send(large);
        }
        topics.publish("large", "small");

        assertThat(take(queue).body().get().text()).isEqualTo("small");
        await().until(() -> deadLetterCount("large-letters") == 1);
    }

    @Test
    void messageFromPublisherWithSlowClockIsNotTreatedAsExpired() throws Exception {
        var queue = subscribed("behind", Optional.empty());
        clock.advance(Duration.ofDays(3));
        for (var connection : List.of(engine.core(), engine.amqp())) {
            try (connection;
                    var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
                session.createProducer(session.createTopic("behind")).send(session.createTextMessage("now"));
            }

            var message = take(queue);
            assertThat(message.published()).isEqualTo(clock.instant().truncatedTo(ChronoUnit.MILLIS));
            now(queue.delete(message));
        }
    }

    @Test
    void delayedMessageIsNotTooOldWhenItIsDue() {
        var queue = subscribed("delayed", Optional.empty());
        topics.publish(
                "delayed",
                new PublishedMessage(new NewMessage("late", Duration.ofDays(2)), Tags.NONE, Optional.empty()));

        clock.advance(Duration.ofDays(2));

        assertThat(take(queue).body().get().text()).isEqualTo("late");
    }

    @Test
    void expiredAndExcessMessagesAreDeadLetteredInBackground() {
        engine.create("old-letters", QueueAttributes.DEFAULT);
        var queue = subscribed("old", Optional.of(new QueueName("old-letters")));
        for (var i = 0; i < 15; i++) {
            topics.publish("old", "x".repeat(10_000));
        }
        await().atMost(Duration.ofSeconds(30)).until(() -> deadLetterCount("old-letters") == 6 && count(queue) == 9);

        clock.advance(Duration.ofDays(1));

        await().atMost(Duration.ofSeconds(30)).until(() -> deadLetterCount("old-letters") == 15 && count(queue) == 0);
    }

    @Test
    void orderedSubscriptionDeliversOneMessageAtATimeAcrossRestart() {
        var queue = subscribed("ordered", Optional.empty(), true);
        topics.publish("ordered", "first");
        topics.publish("ordered", "second");
        var first = now(queue.take(8, LEASE));
        assertThat(first).hasSize(1);
        var next = queue.take(8, LEASE).toCompletableFuture();
        now(queue.postpone(first.get(0), Duration.ofSeconds(512)));
        await().during(Duration.ofMillis(300)).until(() -> !next.isDone());

        engine.restart();
        opened = new RecordingPushListener(engine);
        var again = opened.of(queue.subscription());
        var early = again.take(8, LEASE).toCompletableFuture();
        await().during(Duration.ofMillis(300)).until(() -> !early.isDone());
        clock.advance(Duration.ofSeconds(512));

        var retried = now(early);
        assertThat(retried).extracting(message -> message.body().get().text()).containsExactly("first");
        assertThat(retried.get(0).attempt()).isEqualTo(2);
        var last = again.take(8, LEASE).toCompletableFuture();
        await().during(Duration.ofMillis(300)).until(() -> !last.isDone());
        now(again.delete(retried.get(0)));
        assertThat(now(last)).extracting(message -> message.body().get().text()).containsExactly("second");
    }

    /** The second delay is long enough for the message to be held in a bucket. */
    @Test
    void retryRedeliversPostponedMessagesAtOnceWithoutUsingUpAnAttempt() {
        var queue = subscribed("impatient", Optional.empty());
        var id = topics.publish("impatient", "again");
        var message = take(queue);
        for (var wait : List.of(Duration.ofSeconds(4), Duration.ofSeconds(512))) {
            now(queue.postpone(message, wait));
            await().until(() -> gate(queue).getScheduledCount() == 1);

            assertThat(retry(queue)).isOne();

            message = take(queue);
            assertThat(message.id()).isEqualTo(id);
            assertThat(message.attempt()).isOne();
        }
        assertThat(retry(queue)).as("a message that is being posted").isZero();
        now(queue.delete(message));
        clock.advance(Duration.ofSeconds(512));
        engine.engine().catchUp();
        assertThat(count(queue)).isZero();
    }

    @Test
    void retryKeepsTheOrderOfAnOrderedSubscription() {
        var queue = subscribed("in-line", Optional.empty(), true);
        var first = topics.publish("in-line", "first");
        topics.publish("in-line", "second");
        now(queue.postpone(take(queue), Duration.ofSeconds(512)));
        var next = queue.take(8, LEASE);
        assertThat(topics.domain()
                        .pushStatus(queue.subscription())
                        .orElseThrow()
                        .nextAttempt())
                .isEqualTo(clock.millis() + 512_000);

        retry(queue);

        assertThat(now(next)).extracting(PushMessage::id).containsExactly(first);
    }

    @Test
    void throttledMessageOfAnOrderedSubscriptionIsNotOvertaken() {
        var queue = subscribed("throttled-in-line", Optional.empty(), true);
        var first = topics.publish("throttled-in-line", "first");
        topics.publish("throttled-in-line", "second");
        var posted = take(queue);
        var next = queue.take(8, LEASE).toCompletableFuture();
        await().during(Duration.ofMillis(300)).until(() -> !next.isDone());

        now(queue.releaseThrottled(posted));

        assertThat(now(next)).extracting(PushMessage::id).containsExactly(first);
    }

    private long retry(PushQueue queue) {
        return now(topics.domain()
                .retry(queue.subscription().topic(), queue.subscription().name()));
    }

    @Test
    void deletedSubscriptionReturnsNoMessages() {
        var queue = subscribed("ending", Optional.empty());
        var next = queue.take(1, LEASE);

        now(topics.domain()
                .unsubscribe(queue.subscription().topic(), queue.subscription().name()));

        assertThat(now(next)).isEmpty();
        assertThat(now(queue.take(1, LEASE))).isEmpty();
        assertThat(queue.subscription().name().value()).isEqualTo("hook");
    }

    private PushQueue subscribed(String topic, Optional<QueueName> deadLetters) {
        return subscribed(topic, deadLetters, false);
    }

    private PushQueue subscribed(String topic, Optional<QueueName> deadLetters, boolean ordered) {
        topics.create(topic);
        var target = new SubscriptionTarget.HttpTarget(
                URI.create("http://127.0.0.1/"),
                RetryPolicy.BACKOFF_RETRY,
                ContentFormat.SIMPLIFIED,
                deadLetters,
                Optional.empty(),
                ordered,
                false);
        return opened.of(topics.subscribe(topic, "hook", target, SubscriptionFilter.ALL));
    }

    private static PushMessage take(PushQueue queue) {
        return now(queue.take(1, LEASE)).get(0);
    }

    private long deadLetterCount(String deadLetters) {
        return engine.counts(deadLetters).active();
    }

    private long count(PushQueue queue) {
        return topics.domain().count(queue.subscription());
    }

    private GateQueue gate(PushQueue queue) {
        return engine.gate("quorummq.push." + queue.subscription().id());
    }

    /** Records the push queues that an engine opens. */
    static final class RecordingPushListener implements PushListener {
        final Map<String, PushQueue> queues = new ConcurrentHashMap<>();
        final List<Boolean> gaveUp = new CopyOnWriteArrayList<>();

        RecordingPushListener(TestEngine engine) {
            engine.engine().pushTo(this);
        }

        PushQueue of(Subscription subscription) {
            return Optional.ofNullable(queues.get(subscription.id())).orElseThrow();
        }

        @Override
        public void opened(PushQueue queue) {
            queues.put(queue.subscription().id(), queue);
        }

        @Override
        public void deliveryAbandoned(boolean isKept) {
            gaveUp.add(isKept);
        }
    }
}
