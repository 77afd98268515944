/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.RoutingKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionOwner;
import io.quorummq.core.topic.SubscriptionOwners;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.topic.TopicName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** In-memory topics for an in-memory broker. Messages for HTTP endpoints are recorded instead of being pushed. */
final class InMemoryTopics implements TopicBroker {
    private final InMemoryBroker queues;
    private final InstantSource clock;
    private final Map<String, Topic> topics = new HashMap<>();
    private final Map<String, Subscription> subscriptions = new HashMap<>();
    private final Map<String, List<PublishedMessage>> toPush = new HashMap<>();
    private final Map<String, CompletionStage<List<MessageId>>> publishes = new HashMap<>();
    private long nextId = 5_000_000;

    InMemoryTopics(InMemoryBroker queues, InstantSource clock) {
        this.queues = queues;
        this.clock = clock;
    }

    /** Returns the messages that the subscription with the given ID would push, in order. */
    synchronized List<PublishedMessage> toPush(String id) {
        return List.copyOf(toPush.getOrDefault(id, List.of()));
    }

    @Override
    public synchronized List<Topic> topics() {
        return topics.values().stream()
                .sorted(Comparator.comparing(topic -> topic.name().value(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    @Override
    public synchronized Optional<Topic> find(TopicName name) {
        return Optional.ofNullable(topics.get(name.value()))
                .or(() -> topics().stream()
                        .filter(topic -> topic.name().matches(name))
                        .findFirst());
    }

    @Override
    public Optional<String> missingPermission(String account, Permission permission, TopicName topic) {
        return Optional.empty();
    }

    @Override
    public synchronized CompletionStage<Topic> create(
            TopicName name, String owner, int maxMessageBytes, FilterType filterType, boolean trace) {
        var now = clock.instant();
        var id = "topic-%08d".formatted(nextId++);
        return put(new Topic(name, id, owner, maxMessageBytes, filterType, trace, now, now));
    }

    @Override
    public synchronized CompletionStage<Topic> update(Topic topic, int maxMessageBytes, boolean trace) {
        return put(new Topic(
                topic.name(),
                topic.id(),
                topic.owner(),
                maxMessageBytes,
                topic.filterType(),
                trace,
                topic.created(),
                clock.instant()));
    }

    private CompletionStage<Topic> put(Topic topic) {
        topics.put(topic.name().value(), topic);
        return CompletableFuture.completedStage(topic);
    }

    @Override
    public synchronized CompletionStage<Void> deleteTopic(String address) {
        var topic = find(new TopicName(address)).orElseThrow();
        if (!subscriptions(topic).isEmpty()) {
            throw CmqError.TOPIC_HAS_SUBSCRIPTIONS.because("topicName", topic.name());
        }
        topics.remove(topic.name().value());
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized List<Subscription> subscriptions(Topic topic) {
        return subscriptions.values().stream()
                .filter(subscription -> subscription.topic().equals(topic.name()))
                .sorted(Comparator.comparing(subscription -> subscription.name().value()))
                .toList();
    }

    @Override
    public synchronized CompletionStage<Subscription> subscribe(
            Topic topic,
            SubscriptionName name,
            String creator,
            Optional<SubscriptionOwner> owner,
            SubscriptionTarget target,
            SubscriptionFilter filter) {
        var now = clock.instant();
        var id = "subsc-%08d".formatted(nextId++);
        return put(new Subscription(topic.name(), name, id, creator, owner, target, filter, now, now));
    }

    @Override
    public synchronized CompletionStage<Subscription> update(
            Subscription subscription, SubscriptionTarget target, SubscriptionFilter filter) {
        return put(subscription.changed(target, filter, clock.instant()));
    }

    /** Every caller has all permissions here. */
    @Override
    public SubscriptionOwners owners() {
        return new SubscriptionOwners() {
            @Override
            public boolean isBuiltIn(String account) {
                return false;
            }

            @Override
            public boolean isExternal(String account) {
                return false;
            }

            @Override
            public boolean isAdministrator(String account) {
                return false;
            }

            @Override
            public SubscriptionOwner ownerFor(String account) {
                return new SubscriptionOwner(account, "");
            }

            @Override
            public boolean isManager(String account) {
                return true;
            }

            @Override
            public Optional<String> holdReason(Subscription subscription) {
                return Optional.empty();
            }
        };
    }

    private CompletionStage<Subscription> put(Subscription subscription) {
        subscriptions.put(subscription.id(), subscription);
        return CompletableFuture.completedStage(subscription);
    }

    @Override
    public synchronized CompletionStage<Void> delete(Subscription subscription) {
        subscriptions.remove(subscription.id());
        toPush.remove(subscription.id());
        return CompletableFuture.completedStage(null);
    }

    @Override
    public long count(Subscription subscription) {
        return toPush(subscription.id()).size();
    }

    @Override
    public synchronized List<Subscription> subscriptions() {
        return List.copyOf(subscriptions.values());
    }

    @Override
    public Optional<PushStatus> pushStatus(Subscription subscription) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Long> retry(Subscription subscription) {
        return CompletableFuture.completedStage(0L);
    }

    @Override
    public boolean isCounting(TopicName topic) {
        return false;
    }

    @Override
    public long count(Topic topic) {
        return subscriptions(topic).stream().mapToLong(this::count).max().orElse(0);
    }

    @Override
    public synchronized CompletionStage<List<MessageId>> publish(Topic topic, List<PublishedMessage> messages) {
        var all = subscriptions(topic);
        if (all.isEmpty()) {
            throw CmqError.NO_SUBSCRIPTION.because("topicName", topic.name());
        }
        for (var message : messages) {
            if (all.stream().noneMatch(subscription -> matches(subscription, message))) {
                throw CmqError.NOBODY_MATCHES.because("topicName", topic.name());
            }
        }
        var ids = new ArrayList<MessageId>();
        for (var message : messages) {
            ids.add(new MessageId(nextId++));
            all.stream()
                    .filter(subscription -> matches(subscription, message))
                    .forEach(subscription -> deliver(subscription, message));
        }
        return CompletableFuture.completedStage(ids);
    }

    @Override
    public synchronized CompletionStage<List<MessageId>> publishOnce(
            Topic topic, List<PublishedMessage> messages, DeduplicationId id) {
        return publishes.computeIfAbsent(topic.id() + " " + id, key -> publish(topic, messages));
    }

    private static boolean matches(Subscription subscription, PublishedMessage message) {
        return subscription
                .filter()
                .matches(message.tags().values(), message.routingKey().map(RoutingKey::value));
    }

    private void deliver(Subscription subscription, PublishedMessage message) {
        if (subscription.target() instanceof SubscriptionTarget.QueueTarget ofQueue) {
            var queue = queues.find(ofQueue.queue()).orElseThrow();
            queues.send(queue, List.of(new NewMessage(message.content().body(), Duration.ZERO)))
                    .toCompletableFuture()
                    .join();
        } else {
            toPush.computeIfAbsent(subscription.id(), id -> new ArrayList<>()).add(message);
        }
    }
}
