/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.Limits;
import io.quorummq.core.Page;
import io.quorummq.core.Permission;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NameRules;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Implements the CMQ API's operations on topics and subscriptions for one caller, and validates each call. A call is
 * rejected by throwing {@link io.quorummq.core.CmqException} or by returning a stage that fails with one. An instance
 * is meant for a single call and must not be cached.
 */
public final class CmqTopicService {
    private static final int TOPICS_MAX = 1000;
    private static final int MESSAGE_BYTES_DEFAULT = 65_536;
    private static final int SUBSCRIPTIONS_MAX = 500;

    /** Each copy takes about 2 KB of memory beside its body until the publish is committed. */
    private static final int COPIES_MAX = 20_000;

    private final TopicBroker broker;
    private final Limits limits;
    private final FeatureLevel level;
    private final TopicCaller account;

    /** Creates the given caller's view of the broker's topics. */
    public CmqTopicService(TopicBroker broker, Limits limits, FeatureLevel level, TopicCaller account) {
        this.broker = broker;
        this.limits = limits;
        this.level = level;
        this.account = account;
    }

    /** Creates a topic. Fails if the name exists (4460/10550) or if there would be too many topics (4450/10610). */
    public CompletionStage<Topic> create(
            TopicName given, OptionalInt maxMessageBytes, FilterType filterType, boolean trace) {
        var name = given.withTenant(account.tenant());
        NameRules.requireCreatable(name.value(), limits.strictNames(), CmqError.TOPIC_NAME_FORMAT, "topicName");
        require(Permission.CREATE, name);
        var bytes = checkedBytes(maxMessageBytes.orElse(Math.min(MESSAGE_BYTES_DEFAULT, limits.messageBytes())));
        return account.runSequentially(() -> {
            find(name).ifPresent(found -> {
                throw CmqError.TOPIC_EXISTS.because(
                        "topicName", name, "a different name, because " + found.name() + " already exists");
            });
            // Topics with extended names, of which MQTT clients create many, are limited only by queues-max.
            var topics = all().filter(topic -> topic.name().isCmqName()).count();
            if (name.isCmqName() && topics >= TOPICS_MAX) {
                throw CmqError.TOO_MANY_TOPICS.because("topics", topics, "at most " + TOPICS_MAX);
            }
            return broker.create(name, Accounts.idOf(account.id()), bytes, filterType, trace);
        });
    }

    /** Returns the topic with this name, ignoring case. Fails with 4440/10600 if there is none. */
    public Topic get(TopicName name) {
        var topic = findOrThrow(name);
        require(Permission.SEE, topic.name());
        return topic;
    }

    /** Returns the topic with this name, ignoring case. The caller must have the permission to search its trace. */
    public Topic getToTrace(TopicName name) {
        var topic = findOrThrow(name);
        require(Permission.TRACE, topic.name());
        return topic;
    }

    /** Returns how many messages of the topic its subscribers have not consumed yet. */
    public long count(Topic topic) {
        return broker.count(topic);
    }

    /** See {@link TopicBroker#isCounting}. */
    public boolean isCounting(TopicName topic) {
        return broker.isCounting(topic);
    }

    /** Changes the given attributes and keeps the others. */
    public CompletionStage<Topic> set(TopicName name, OptionalInt maxMessageBytes, OptionalInt trace) {
        require(Permission.CHANGE, findOrThrow(name).name());
        return account.runSequentially(() -> {
            var now = findToChange(name);
            return broker.update(
                    now,
                    checkedBytes(maxMessageBytes.orElse(now.maxMessageBytes())),
                    trace.isEmpty() ? now.trace() : trace.getAsInt() == 1);
        });
    }

    /** Deletes a topic. Fails with 4000/10540 while it has subscriptions. */
    public CompletionStage<Void> delete(TopicName name) {
        require(Permission.DELETE, findOrThrow(name).name());
        return account.runSequentially(
                () -> broker.deleteTopic(findToChange(name).name().address()));
    }

    private Topic findToChange(TopicName name) {
        var topic = findOrThrow(name);
        account.precondition().check(topic.revision());
        return topic;
    }

    /** Returns one page of the {@linkplain #visibleTopics visible topics} whose names contain the search word. */
    public Page<Topic> list(Page.Query query, boolean allNames) {
        return query.of(
                        account.lists().within(List.of("topics", allNames)),
                        () -> visibleTopics(allNames),
                        topic -> topic.name().value())
                .map(listed -> broker.find(listed.name())
                        .filter(topic -> topic.name().equals(listed.name()))
                        .orElse(listed));
    }

    /**
     * Returns the topics that the caller may use, ordered by name. Those with extended names are included only on
     * request, and never if names are strict.
     */
    public List<Topic> visibleTopics(boolean allNames) {
        var withExtended = allNames && !limits.strictNames();
        return all().filter(topic -> withExtended || topic.name().isCmqName())
                .filter(topic -> maySee(topic.name()))
                .toList();
    }

    /** Returns whether the caller may see a topic with this name, which may be on another shard. */
    public boolean maySee(TopicName topic) {
        return account.id().isEmpty()
                || broker.missingPermission(account.id(), Permission.SEE, topic).isEmpty();
    }

    /**
     * Publishes all messages atomically. The whole call fails if a message is empty (4000/10120) or too large
     * (4400/10230), if the batch has too many messages (4000/10370) or too many bytes (4470/10300), if a message lacks
     * a routing key and the topic filters by routing keys (4000/10700), or if {@link TopicBroker#publish} fails.
     */
    public CompletionStage<List<MessageId>> publish(TopicName name, List<PublishedMessage> messages) {
        var topic = checkPublish(name, messages);
        return broker.publish(topic, accepted(topic, messages));
    }

    /** Works like {@link #publish}, but stores the messages only once, however often it is called with the same id. */
    public CompletionStage<List<MessageId>> publishOnce(
            TopicName name, List<PublishedMessage> messages, DeduplicationId id) {
        var topic = checkPublish(name, messages);
        return broker.publishOnce(topic, accepted(topic, messages), id);
    }

    private List<PublishedMessage> accepted(Topic topic, List<PublishedMessage> messages) {
        return messages.stream()
                .map(message -> message.with(broker.policies()
                        .apply(account.id(), topic.name().address(), message.content())
                        .sentBy(account.id(), level)))
                .toList();
    }

    /** Returns the topic, provided that the caller may publish the messages to it. */
    private Topic checkPublish(TopicName name, List<PublishedMessage> messages) {
        var topic = findOrThrow(name);
        require(Permission.SEND, topic.name());
        limits.checkBatchSize("msgBody", messages.size());
        if (topic.filterType() == FilterType.ROUTING_KEY
                && messages.stream().anyMatch(message -> message.routingKey().isEmpty())) {
            throw CmqError.LACKS_ROUTING_KEY.because("topicName", topic.name(), "topics that filter by tags");
        }
        var total = 0L;
        for (var message : messages) {
            var size = message.size();
            limits.checkMessageBytes(size, topic.maxMessageBytes());
            limits.checkDelay(message.content().delay());
            total += size;
        }
        if (messages.size() > Limits.DEFAULT.batchMessages()) {
            // CMQ does not count these, and its batches are too small for them to matter.
            total += messages.stream().mapToLong(PublishedMessage::labelBytes).sum();
            checkCopies(topic, messages);
        }
        limits.checkBatchBytes(messages.size(), total);
        return topic;
    }

    /** The messages of a batch have the same tags and routing key. */
    private void checkCopies(Topic topic, List<PublishedMessage> messages) {
        var first = messages.getFirst();
        var matching = broker.subscriptions(topic).stream()
                .filter(subscription -> subscription
                        .filter()
                        .matches(first.tags().values(), first.routingKey().map(RoutingKey::value)))
                .count();
        if (matching * messages.size() > COPIES_MAX) {
            throw CmqError.BATCH_SIZE.because(
                    "msgBody",
                    messages.size(),
                    "1 to " + COPIES_MAX / matching + ", because " + matching
                            + " subscriptions match and a batch may have " + COPIES_MAX + " copies");
        }
    }

    /**
     * Subscribes to a topic. Fails if the name exists in any letter case (4490/10470), if there would be too many
     * subscriptions (4500/10480), if the filter type differs from the topic's, or if the target queue does not exist.
     *
     * @param owner the ID of the owner; empty for the caller
     */
    public CompletionStage<Subscription> subscribe(
            TopicName topic,
            SubscriptionName name,
            SubscriptionTarget target,
            SubscriptionFilter filter,
            Optional<String> owner) {
        require(Permission.RECEIVE, findOrThrow(topic).name());
        return account.runSequentially(() -> {
            var now = findOrThrow(topic);
            requireType(now, filter);
            requireStorable(filter);
            var others = broker.subscriptions(now);
            others.stream()
                    .filter(other -> other.name().matches(name))
                    .findAny()
                    .ifPresent(found -> {
                        throw CmqError.SUBSCRIPTION_EXISTS.because(
                                "subscriptionName",
                                name,
                                "a different name, because " + found.name() + " already exists");
                    });
            if (others.size() >= SUBSCRIPTIONS_MAX) {
                throw CmqError.TOO_MANY_SUBSCRIPTIONS.because(
                        "subscriptions", others.size(), "at most " + SUBSCRIPTIONS_MAX);
            }
            return broker.subscribe(
                    now,
                    name,
                    Accounts.idOf(account.id()),
                    access().ownerOfNew(target, owner),
                    checked(target),
                    filter);
        });
    }

    /**
     * Replaces a subscription's target and filter with the results of the given functions. Fails in the same cases as
     * {@link #subscribe}, and if the new target has a different protocol.
     *
     * @param owner the ID of the new owner, if it is to change
     */
    public CompletionStage<Subscription> change(
            TopicName topic,
            SubscriptionName name,
            UnaryOperator<SubscriptionTarget> target,
            UnaryOperator<SubscriptionFilter> filter,
            Optional<String> owner) {
        require(Permission.RECEIVE, findOrThrow(topic).name());
        return account.runSequentially(() -> {
            var now = findToChange(topic, name);
            var changed = filter.apply(now.filter());
            requireType(findOrThrow(topic), changed);
            requireStorable(changed);
            var moved = checked(target.apply(now.target()));
            if (!moved.getClass().equals(now.target().getClass())) {
                throw CmqError.PARAMETERS_ERROR.because(
                        "endpoint",
                        moved.endpoint(),
                        "an endpoint with the same protocol; create a new subscription to use a"
                                + " different protocol");
            }
            return broker.update(now.withOwner(access().ownerOfChanged(now, moved, owner)), moved, changed);
        });
    }

    /** Deletes a subscription. Fails with 4000/10560 if it does not exist. */
    public CompletionStage<Void> unsubscribe(TopicName topic, SubscriptionName name) {
        require(Permission.RECEIVE, findOrThrow(topic).name());
        return account.runSequentially(() -> broker.delete(findToChange(topic, name)));
    }

    private Subscription findToChange(TopicName topic, SubscriptionName name) {
        var subscription = access().requireControl(findOrThrow(topic, name));
        account.precondition().check(subscription.revision());
        return subscription;
    }

    /** Returns the subscription with this name, ignoring case. Fails with 4000/10560 if there is none. */
    public Subscription subscription(TopicName topic, SubscriptionName name) {
        require(Permission.SEE, findOrThrow(topic).name());
        return findOrThrow(topic, name);
    }

    /** Returns the endpoint as the caller may see it: the URL of another user's webhook is masked. */
    public String endpointOf(Subscription subscription) {
        var endpoint = subscription.target().endpoint();
        return access().controls(subscription) ? endpoint : WebhookUrls.masked(endpoint);
    }

    /** Returns whether a caller that may consume from the topic may also change, retry and delete this subscription. */
    public boolean controls(Subscription subscription) {
        return access().controls(subscription);
    }

    /** See {@link SubscriptionOwners#holdReason}. */
    public Optional<String> holdReason(Subscription subscription) {
        return broker.owners().holdReason(subscription);
    }

    /** Returns how many messages of the subscription have not been delivered yet. */
    public long count(Subscription subscription) {
        return broker.count(subscription);
    }

    /** Returns the health of the subscription's endpoint, or an empty result unless it is an HTTP endpoint. */
    public Optional<PushStatus> pushStatus(Subscription subscription) {
        return broker.pushStatus(subscription);
    }

    /** Works like {@link TopicBroker#retry}. Fails with 4000/10110 if the subscription delivers to a queue. */
    public CompletionStage<Long> retry(TopicName topic, SubscriptionName name) {
        require(Permission.RECEIVE, findOrThrow(topic).name());
        var subscription = access().requireControl(findOrThrow(topic, name));
        if (!(subscription.target() instanceof SubscriptionTarget.HttpTarget)) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "subscriptionName", name, "a subscription with an HTTP endpoint, because only those retry");
        }
        return broker.retry(subscription);
    }

    /** Returns the subscriptions of all topics that the caller may see, in no particular order. */
    public List<Subscription> visibleSubscriptions() {
        var isVisible = new HashMap<TopicName, Boolean>();
        return broker.subscriptions().stream()
                .filter(subscription -> subscription.topic().tenant().equals(account.tenant()))
                .filter(subscription ->
                        !limits.strictNames() || subscription.topic().isCmqName())
                .filter(subscription -> isVisible.computeIfAbsent(subscription.topic(), this::maySee))
                .toList();
    }

    /** Returns one page of the topic's subscriptions whose names contain the search word, ordered by name. */
    public Page<Subscription> subscriptions(TopicName topic, Page.Query query) {
        return query.of(
                broker.subscriptions(get(topic)),
                subscription -> subscription.name().value());
    }

    /** Returns all subscriptions of a topic that the caller has already looked up. */
    public List<Subscription> subscriptions(Topic topic) {
        return broker.subscriptions(topic);
    }

    private SubscriptionAccess access() {
        return new SubscriptionAccess(broker.owners(), level, account.id());
    }

    private Stream<Topic> all() {
        return broker.topics().stream().filter(topic -> topic.name().tenant().equals(account.tenant()));
    }

    private Topic findOrThrow(TopicName name) {
        NameRules.requireAllowed(name.value(), limits.strictNames(), CmqError.TOPIC_NAME_FORMAT, "topicName");
        return find(name.withTenant(account.tenant()))
                .orElseThrow(() -> CmqError.TOPIC_NOT_FOUND.because("topicName", name));
    }

    private Optional<Topic> find(TopicName name) {
        return account.ignoresCase() ? broker.find(name) : broker.findExact(name);
    }

    private Subscription findOrThrow(TopicName topic, SubscriptionName name) {
        return broker.subscriptions(findOrThrow(topic)).stream()
                .filter(subscription -> account.ignoresCase()
                        ? subscription.name().matches(name)
                        : subscription.name().equals(name))
                .findFirst()
                .orElseThrow(() -> CmqError.SUBSCRIPTION_NOT_FOUND.because("subscriptionName", name));
    }

    private int checkedBytes(int maxMessageBytes) {
        if (maxMessageBytes != Topic.NO_SIZE_LIMIT
                && (maxMessageBytes < Limits.MESSAGE_BYTES_MIN || maxMessageBytes > limits.messageBytes())) {
            throw CmqError.OUT_OF_RANGE.because(
                    "maxMsgSize", maxMessageBytes, Limits.MESSAGE_BYTES_MIN + " to " + limits.messageBytes());
        }
        return maxMessageBytes;
    }

    /** Validates the target and returns it with its queue names in their exact case. */
    private SubscriptionTarget checked(SubscriptionTarget target) {
        if (target instanceof SubscriptionTarget.QueueTarget ofQueue) {
            if (limits.strictNames() && !ofQueue.queue().isCmqName()) {
                throw CmqError.ENDPOINT_FORMAT.because(
                        "endpoint", ofQueue.queue(), "a queue name, because protocol is queue");
            }
            return new SubscriptionTarget.QueueTarget(account.target(ofQueue.queue()), ofQueue.retries());
        }
        var http = (SubscriptionTarget.HttpTarget) target;
        http.deadLetterQueue()
                .ifPresent(queue -> NameRules.requireAllowed(
                        queue.value(), limits.strictNames(), CmqError.QUEUE_NAME_FORMAT, "deadLetterQueueName"));
        return new SubscriptionTarget.HttpTarget(
                http.uri(),
                http.retries(),
                http.format(),
                http.deadLetterQueue().map(account::target),
                http.signatureKey(),
                http.ordered(),
                http.includeMetadata());
    }

    /** A leader of release 0.5.0 cannot read a filter that exceeds CMQ's limits. */
    private void requireStorable(SubscriptionFilter filter) {
        try {
            if (!level.allows(FeatureLevel.LARGE_FILTERS)) {
                LabelLimits.CMQ.check(filter);
            }
        } catch (CmqException tooLarge) {
            var details = tooLarge.details();
            throw tooLarge.error()
                    .because(
                            details.parameter(),
                            details.finding().substring(1),
                            details.rule() + " until every node is upgraded");
        }
    }

    private static void requireType(Topic topic, SubscriptionFilter filter) {
        if (topic.filterType() == FilterType.ROUTING_KEY && !(filter instanceof SubscriptionFilter.ByRoutingKey)) {
            throw CmqError.LACKS_BINDING_KEY.because(
                    "topicName",
                    topic.name(),
                    "subscriptions with a bindingKey, because the topic filters by routing keys");
        }
        if (topic.filterType() == FilterType.TAGS && filter instanceof SubscriptionFilter.ByRoutingKey) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "topicName", topic.name(), "subscriptions with only filterTag, because the topic filters by tags");
        }
    }

    private void require(Permission permission, TopicName topic) {
        if (account.id().isEmpty()) {
            return;
        }
        broker.missingPermission(account.id(), permission, topic).ifPresent(missing -> {
            throw CmqError.NO_PERMISSION.because(
                    "topicName", topic, "topics on which a role of this SecretId has the permission " + missing);
        });
    }
}
