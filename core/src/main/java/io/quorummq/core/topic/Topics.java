/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.Limits;
import io.quorummq.core.Page;
import io.quorummq.core.Permission;
import io.quorummq.core.message.MessageId;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * All CMQ topics as one caller may use them, and the rules of its calls. Refuses by throwing {@link io.quorummq.core.CmqException} or
 * by a stage that fails with one. Meant for one call, not to be kept.
 */
public final class Topics {
    private static final int TOPICS_MAX = 1000;
    private static final int MESSAGE_BYTES_DEFAULT = 65_536;
    private static final int SUBSCRIPTIONS_MAX = 500;

    private final TopicBroker broker;
    private final Limits limits;
    private final FeatureLevel level;
    private final Account account;

    /** The topics of this broker as this caller may use them. */
    public Topics(TopicBroker broker, Limits limits, FeatureLevel level, Account account) {
        this.broker = broker;
        this.limits = limits;
        this.level = level;
        this.account = account;
    }

    /** Creates a topic; refuses a name that exists in any case (4460/10550) and one topic too many (4450/10610). */
    public CompletionStage<Topic> create(
            TopicName given, OptionalInt maxMessageBytes, FilterType filterType, boolean trace) {
        var name = given.in(account.tenant());
        if (limits.strictNames() && name.value().indexOf('_') >= 0) {
            throw CmqError.TOPIC_NAME_FORMAT.because("topicName", name, "letters, digits and hyphens");
        }
        require(Permission.CREATE, name);
        var bytes = checkedBytes(maxMessageBytes.orElse(Math.min(MESSAGE_BYTES_DEFAULT, limits.messageBytes())));
        return account.inTurn(() -> {
            broker.find(name).ifPresent(found -> {
                throw CmqError.TOPIC_EXISTS.because(
                        "topicName", name, "a different name, because " + found.name() + " already exists");
            });
            var topics = all().count();
            if (topics >= TOPICS_MAX) {
                throw CmqError.TOO_MANY_TOPICS.because("topics", topics, "at most " + TOPICS_MAX);
            }
            return broker.create(name, account.id(), bytes, filterType, trace);
        });
    }

    /** The topic of this name, which may differ in case; refuses with 4440/10600 when there is none. */
    public Topic get(TopicName name) {
        var topic = found(name);
        require(Permission.SEE, topic.name());
        return topic;
    }

    /** The same, for who may receive its messages. */
    public Topic getToReceive(TopicName name) {
        var topic = found(name);
        require(Permission.RECEIVE, topic.name());
        return topic;
    }

    /** How many messages of the topic were not taken yet by one of its subscribers. */
    public long count(Topic topic) {
        return broker.count(topic);
    }

    /** Changes what the caller gave and leaves the rest. */
    public CompletionStage<Topic> set(TopicName name, OptionalInt maxMessageBytes, OptionalInt trace) {
        require(Permission.CHANGE, found(name).name());
        return account.inTurn(() -> {
            var now = found(name);
            return broker.update(
                    now,
                    checkedBytes(maxMessageBytes.orElse(now.maxMessageBytes())),
                    trace.isEmpty() ? now.trace() : trace.getAsInt() == 1);
        });
    }

    /** Deletes a topic; refuses with 4000/10540 while it has subscriptions. */
    public CompletionStage<Void> delete(TopicName name) {
        require(Permission.DELETE, found(name).name());
        return account.inTurn(() -> broker.delete(found(name)));
    }

    /** The topics that the caller may use whose name holds the search word, a page of them, ordered by name. */
    public Page<Topic> list(Page.Query query) {
        return query.of(seen(), topic -> topic.name().value());
    }

    /** All that the caller may use, ordered by name. */
    public List<Topic> seen() {
        return all().filter(topic -> account.id().isEmpty()
                        || broker.lacking(account.id(), Permission.SEE, topic.name())
                                .isEmpty())
                .toList();
    }

    /**
     * Publishes all messages in one atomic step. Refuses the whole call for one message that is empty (4000/10120) or too large
     * (4400/10230), for too many of them (4000/10370) or too many bytes together (4470/10300), for one without a routing key to a
     * topic that filters by them (4000/10700), and for what {@link TopicBroker#publish} refuses.
     */
    public CompletionStage<List<MessageId>> publish(TopicName name, List<PublishedMessage> messages) {
        var topic = found(name);
        require(Permission.SEND, topic.name());
        if (messages.isEmpty() || messages.size() > limits.batchMessages()) {
            throw CmqError.BATCH_SIZE.because("msgBody", messages.size(), "1 to " + limits.batchMessages());
        }
        if (topic.filterType() == FilterType.ROUTING_KEY
                && messages.stream().anyMatch(message -> message.routingKey().isEmpty())) {
            throw CmqError.LACKS_ROUTING_KEY.because("topicName", topic.name(), "topics that filter by tags");
        }
        var total = messages.stream()
                .mapToLong(message -> checkedSize(topic, message))
                .sum();
        if (messages.size() > 1 && total > limits.batchBytes()) {
            throw CmqError.BATCH_TOO_LARGE.because("msgBody bytes", total, "at most " + limits.batchBytes());
        }
        return broker.publish(topic, messages);
    }

    private static int checkedSize(Topic topic, PublishedMessage message) {
        var size = message.size();
        if (size == 0) {
            throw CmqError.EMPTY_BODY.exception();
        }
        if (size > topic.maxMessageBytes()) {
            throw CmqError.MESSAGE_TOO_LARGE.because("message bytes", size, "at most " + topic.maxMessageBytes());
        }
        return size;
    }

    /**
     * Subscribes to a topic. Refuses a name that exists in any case (4490/10470), one subscription too many (4500/10480), a filter of
     * another type than the topic's, and a queue that does not exist.
     */
    public CompletionStage<Subscription> subscribe(
            TopicName topic, SubscriptionName name, Target target, SubscriptionFilter filter) {
        require(Permission.RECEIVE, found(topic).name());
        return account.inTurn(() -> {
            var now = found(topic);
            requireType(now, filter);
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
            return broker.subscribe(now, name, account.id(), checked(target), filter);
        });
    }

    /**
     * Replaces a subscription's target and filter by what this makes of them. Refuses what {@link #subscribe} does, and a target of
     * another protocol.
     */
    public CompletionStage<Subscription> change(
            TopicName topic,
            SubscriptionName name,
            UnaryOperator<Target> target,
            UnaryOperator<SubscriptionFilter> filter) {
        require(Permission.RECEIVE, found(topic).name());
        return account.inTurn(() -> {
            var now = found(topic, name);
            var changed = filter.apply(now.filter());
            requireType(found(topic), changed);
            var moved = checked(target.apply(now.target()));
            if (!moved.getClass().equals(now.target().getClass())) {
                throw CmqError.PARAMETERS_ERROR.because(
                        "endpoint",
                        moved.endpoint(),
                        "an endpoint with the same protocol; create a new subscription to use a"
                                + " different protocol");
            }
            return broker.update(now, moved, changed);
        });
    }

    /** Ends a subscription; refuses with 4000/10560 when there is none. */
    public CompletionStage<Void> unsubscribe(TopicName topic, SubscriptionName name) {
        require(Permission.RECEIVE, found(topic).name());
        return account.inTurn(() -> broker.delete(found(topic, name)));
    }

    /** The subscription of this name, which may differ in case; refuses with 4000/10560 when there is none. */
    public Subscription subscription(TopicName topic, SubscriptionName name) {
        require(Permission.SEE, found(topic).name());
        return found(topic, name);
    }

    /** How many messages of the subscription were not pushed yet. */
    public long count(Subscription subscription) {
        return broker.count(subscription);
    }

    /** The subscriptions to this topic whose name holds the search word, a page of them, ordered by name. */
    public Page<Subscription> subscriptions(TopicName topic, Page.Query query) {
        return query.of(
                broker.subscriptions(get(topic)),
                subscription -> subscription.name().value());
    }

    /** All subscriptions to a topic that the caller was given. */
    public List<Subscription> subscriptions(Topic topic) {
        return broker.subscriptions(topic);
    }

    private Stream<Topic> all() {
        return broker.topics().stream().filter(topic -> topic.name().tenant().equals(account.tenant()));
    }

    private Topic found(TopicName name) {
        return broker.find(name.in(account.tenant()))
                .orElseThrow(() -> CmqError.TOPIC_NOT_FOUND.because("topicName", name));
    }

    private Subscription found(TopicName topic, SubscriptionName name) {
        return broker.subscriptions(found(topic)).stream()
                .filter(subscription -> subscription.name().matches(name))
                .findFirst()
                .orElseThrow(() -> CmqError.SUBSCRIPTION_NOT_FOUND.because("subscriptionName", name));
    }

    private int checkedBytes(int maxMessageBytes) {
        if (maxMessageBytes < Limits.MESSAGE_BYTES_MIN || maxMessageBytes > limits.messageBytes()) {
            throw CmqError.OUT_OF_RANGE.because(
                    "maxMsgSize", maxMessageBytes, Limits.MESSAGE_BYTES_MIN + " to " + limits.messageBytes());
        }
        return maxMessageBytes;
    }

    /** The target with its queues as they are spelled, and with nothing that a node of the cluster's feature level cannot use. */
    private Target checked(Target target) {
        var isUpgraded = level.allows(FeatureLevel.OWNERSHIP);
        if (target instanceof Target.OfQueue ofQueue) {
            var queue = account.target(ofQueue.queue());
            return isUpgraded ? new Target.OfQueue(queue, ofQueue.retries()) : new Target.OfQueue(queue);
        }
        var http = (Target.OfHttp) target;
        if (!isUpgraded && http.uri().getHost() == null) {
            throw CmqError.ILLEGAL_ENDPOINT.because(
                    "endpoint",
                    http.uri(),
                    "a host name of ASCII letters, digits and hyphens until every node is upgraded");
        }
        return new Target.OfHttp(
                http.uri(),
                http.retries(),
                http.format(),
                http.deadLetterQueue().map(account::target),
                http.signatureKey().map(key -> isUpgraded ? key : new SignatureKey(key.text(), false)),
                http.ordered());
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
        broker.lacking(account.id(), permission, topic).ifPresent(missing -> {
            throw CmqError.NO_PERMISSION.because(
                    "topicName", topic, "topics on which a role of this SecretId has the permission " + missing);
        });
    }
}
