/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.TestEngine.now;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Tags;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicCaller;
import io.quorummq.core.topic.TopicName;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Provides access to the topics of a test engine as a caller with all permissions. */
public record TestTopics(TestEngine engine) {
    public CmqTopicService domain() {
        return domainOf("");
    }

    public CmqTopicService domainOf(String account) {
        return new CmqTopicService(
                engine.broker().topics(), Limits.DEFAULT, engine.broker().level(), new TopicCaller() {
                    @Override
                    public String id() {
                        return account;
                    }

                    @Override
                    public QueueName target(QueueName name) {
                        return name;
                    }

                    @Override
                    public <T> CompletionStage<T> runSequentially(Supplier<CompletionStage<T>> change) {
                        return change.get();
                    }
                });
    }

    public Topic create(String topic) {
        return create(topic, FilterType.TAGS);
    }

    public Topic create(String topic, FilterType filterType) {
        return now(domain().create(new TopicName(topic), OptionalInt.empty(), filterType, false));
    }

    /** Subscribes a queue to messages that have any of the given tags, or to all messages if no tags are given. */
    public Subscription subscribe(String topic, String name, String queue, String... tags) {
        return subscribe(topic, name, queue, new SubscriptionFilter.ByTags(new Tags(List.of(tags))));
    }

    public Subscription subscribe(String topic, String name, String queue, SubscriptionFilter filter) {
        return subscribe(topic, name, new SubscriptionTarget.QueueTarget(new QueueName(queue)), filter);
    }

    /** Creates a push subscription whose messages are never actually posted. */
    public Subscription subscribeHttp(String topic, String name) {
        var target = new SubscriptionTarget.HttpTarget(
                URI.create("http://receiver.example/" + name),
                RetryPolicy.BACKOFF_RETRY,
                ContentFormat.SIMPLIFIED,
                Optional.empty(),
                Optional.of(SignatureKey.of("signed")));
        return subscribe(topic, name, target, SubscriptionFilter.ALL);
    }

    public Subscription subscribe(String topic, String name, SubscriptionTarget target, SubscriptionFilter filter) {
        return now(
                domain().subscribe(new TopicName(topic), new SubscriptionName(name), target, filter, Optional.empty()));
    }

    public MessageId publish(String topic, String body, String... tags) {
        return publish(topic, new PublishedMessage(body, new Tags(List.of(tags)), Optional.empty()));
    }

    public MessageId publish(String topic, PublishedMessage message) {
        return now(domain().publish(new TopicName(topic), List.of(message))).get(0);
    }

    /** Returns the bodies of the messages that wait to be pushed. */
    public List<String> pendingBodies(Subscription subscription) throws Exception {
        var queue = engine.engine().server().locateQueue("quorummq.push." + subscription.id());
        // A browser does not see messages that the queue's executor has not added yet.
        TestEngine.awaitExecutor(queue);
        var texts = new ArrayList<String>();
        try (var messages = queue.browserIterator()) {
            messages.forEachRemaining(
                    message -> texts.add(MessageBody.of(message.getMessage()).text()));
        }
        return texts;
    }
}
