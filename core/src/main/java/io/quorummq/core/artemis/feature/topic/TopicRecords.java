/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.topic.BindingKey;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionOwner;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Tags;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicName;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores the definitions and CMQ attributes of topics and subscriptions. Every change is durable when its method
 * returns.
 */
final class TopicRecords {
    private static final String ENDED = "ended";
    private static final String TENANT = "tenant";
    private static final String KEY_ENCODED = "signatureKeyEncoded";
    private static final String OWNER_ACCOUNT = "ownerAccount";
    private static final String OWNER_SERIAL = "ownerSerial";
    private static final String TOPIC_ITEM = "topic-attributes";

    private final KeyValueRecords topics;
    private final KeyValueRecords subscriptions;

    TopicRecords(Supplier<StorageManager> storage, UnreadableItems unreadable) {
        this.topics = new KeyValueRecords("quorummq.topic", storage, unreadable);
        this.subscriptions = new KeyValueRecords("quorummq.subscription", storage, unreadable);
    }

    /** Returns the readable topics, and passes the addresses of the others to the consumer. */
    List<Topic> topics(Consumer<String> onUnreadable) {
        var read = new ArrayList<Topic>();
        topics.forEach(
                (address, record) -> live(record).ifPresent(fields -> read.add(topic(fields))), (address, record) -> {
                    onUnreadable.accept(address);
                    return new Label(address, TOPIC_ITEM);
                });
        return read;
    }

    /** Returns the subscriptions that can deliver messages, and passes the others to the consumer. */
    List<Subscription> subscriptions(Consumer<UnreadableSubscription> onUnreadable) {
        var read = new ArrayList<Subscription>();
        subscriptions.forEach(
                (id, record) -> live(record).ifPresent(fields -> read.add(subscription(fields))), (id, record) -> {
                    var lost = new UnreadableSubscription(
                            id,
                            RecordFields.salvage(record, "topic"),
                            RecordFields.salvage(record, "name").orElse(id),
                            salvage(record, TopicRecords::filter));
                    salvage(record, fields -> forwarding(id, fields))
                            .ifPresentOrElse(read::add, () -> onUnreadable.accept(lost));
                    return new Label(lost.topic().orElse(id), "subscription " + lost.name());
                });
        return read;
    }

    /** Reads only the fields without which a subscription cannot forward to its queue. */
    private static Subscription forwarding(String id, RecordFields fields) {
        var topic = topicName(fields, "topic");
        var queue = QueueName.fromAddress(topic.tenant(), fields.get("queue")).orElseThrow();
        return new Subscription(
                topic,
                new SubscriptionName(fields.get("name")),
                id,
                fields.get("owner"),
                owner(fields),
                new SubscriptionTarget.QueueTarget(queue, RetryPolicy.EXPONENTIAL_DECAY_RETRY),
                filter(fields),
                Instant.EPOCH,
                Instant.EPOCH);
    }

    private static <T> Optional<T> salvage(String record, Function<RecordFields, T> part) {
        try {
            return Optional.of(part.apply(RecordFields.parse(record)));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<RecordFields> live(String record) {
        return Optional.of(RecordFields.parse(record))
                .filter(fields -> fields.find(ENDED).isEmpty());
    }

    void store(Topic topic) throws Exception {
        var fields = new RecordFields()
                .put("name", topic.name().address())
                .put("id", topic.id())
                .put("owner", topic.owner())
                .put("maxMessageBytes", Integer.toString(topic.maxMessageBytes()))
                .put("filterType", topic.filterType().name())
                .put("trace", topic.trace() ? List.of("true") : List.of())
                .put("created", topic.created())
                .put("modified", topic.modified());
        if (!topic.name().isCmqName()) {
            fields.put(TENANT, topic.name().tenant().value());
        }
        topics.store(topic.name().address(), fields.toString());
    }

    private static Topic topic(RecordFields fields) {
        return new Topic(
                topicName(fields, "name"),
                fields.get("id"),
                fields.get("owner"),
                Integer.parseInt(fields.get("maxMessageBytes")),
                FilterType.valueOf(fields.get("filterType")),
                fields.find("trace").isPresent(),
                fields.time("created"),
                fields.time("modified"));
    }

    /** Only a record with an extended name stores its tenant. In any other, a dot follows the tenant's name. */
    private static TopicName topicName(RecordFields fields, String field) {
        var address = fields.get(field);
        var tenant = fields.find(TENANT).map(TenantName::new).orElseGet(() -> TenantName.namedBy(address));
        return TopicName.fromAddress(tenant, address).orElseThrow();
    }

    boolean hasTopic(String address) {
        return topics.contains(address);
    }

    /** Does nothing if the address has no record. */
    void deleteTopic(String address) throws Exception {
        if (hasTopic(address)) {
            deleteDurably(topics, address);
        }
    }

    void store(Subscription subscription) throws Exception {
        var fields = new RecordFields()
                .put("topic", subscription.topic().address())
                .put("name", subscription.name().value())
                .put("id", subscription.id())
                .put("owner", subscription.creator())
                .put("created", subscription.created())
                .put("modified", subscription.modified());
        var queue = subscription.target().referencedQueue();
        if (!subscription.topic().isCmqName()
                || !queue.map(QueueName::isCmqName).orElse(true)) {
            fields.put(TENANT, subscription.topic().tenant().value());
        }
        subscription
                .owner()
                .ifPresent(owner -> fields.put(OWNER_ACCOUNT, owner.account()).put(OWNER_SERIAL, owner.serial()));
        put(fields, subscription.filter());
        put(fields, subscription.target());
        subscriptions.store(subscription.id(), fields.toString());
    }

    private static void put(RecordFields fields, SubscriptionFilter filter) {
        if (filter instanceof SubscriptionFilter.ByTags byTags) {
            fields.put("tags", byTags.tags().values());
        } else if (filter instanceof SubscriptionFilter.ByRoutingKey byKey) {
            fields.put(
                    "bindingKeys",
                    byKey.keys().stream().map(BindingKey::toString).toList());
        }
    }

    private static void put(RecordFields fields, SubscriptionTarget target) {
        if (target instanceof SubscriptionTarget.QueueTarget ofQueue) {
            fields.put("queue", ofQueue.queue().address());
            if (ofQueue.retries() != RetryPolicy.EXPONENTIAL_DECAY_RETRY) {
                fields.put("retries", ofQueue.retries().name());
            }
        } else if (target instanceof SubscriptionTarget.HttpTarget http) {
            fields.put("uri", http.uri().toString())
                    .put("retries", http.retries().name())
                    .put("format", http.format().name());
            http.deadLetterQueue().ifPresent(queue -> fields.put("deadLetterQueue", queue.address()));
            http.signatureKey()
                    .ifPresent(key -> fields.put("signatureKey", key.text())
                            .put(KEY_ENCODED, key.isEncoded() ? List.of("true") : List.of()));
            if (http.ordered()) {
                fields.put("ordered", "true");
            }
            if (http.includeMetadata()) {
                fields.put("includeMetadata", "true");
            }
        }
    }

    private static Subscription subscription(RecordFields fields) {
        var topic = topicName(fields, "topic");
        return new Subscription(
                topic,
                new SubscriptionName(fields.get("name")),
                fields.get("id"),
                fields.get("owner"),
                owner(fields),
                target(fields, topic.tenant()),
                filter(fields),
                fields.time("created"),
                fields.time("modified"));
    }

    /** The field {@code owner} has the creator. */
    private static Optional<SubscriptionOwner> owner(RecordFields fields) {
        return fields.find(OWNER_ACCOUNT).map(account -> new SubscriptionOwner(account, fields.get(OWNER_SERIAL)));
    }

    private static SubscriptionTarget target(RecordFields fields, TenantName tenant) {
        var queue = fields.find("queue");
        if (queue.isPresent()) {
            return new SubscriptionTarget.QueueTarget(
                    QueueName.fromAddress(tenant, queue.get()).orElseThrow(),
                    fields.find("retries").map(RetryPolicy::valueOf).orElse(RetryPolicy.EXPONENTIAL_DECAY_RETRY));
        }
        return new SubscriptionTarget.HttpTarget(
                endpoint(fields.get("uri")),
                RetryPolicy.valueOf(fields.get("retries")),
                ContentFormat.valueOf(fields.get("format")),
                fields.find("deadLetterQueue").flatMap(address -> QueueName.fromAddress(tenant, address)),
                fields.find("signatureKey")
                        .map(key ->
                                new SignatureKey(key, fields.find(KEY_ENCODED).isPresent())),
                fields.find("ordered").isPresent(),
                fields.find("includeMetadata").isPresent());
    }

    private static URI endpoint(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            // The cause quotes the endpoint, which may have a secret.
            throw new IllegalArgumentException("the endpoint is invalid", e);
        }
    }

    private static SubscriptionFilter filter(RecordFields fields) {
        var keys = fields.all("bindingKeys");
        return keys.isEmpty()
                ? new SubscriptionFilter.ByTags(new Tags(fields.all("tags")))
                : new SubscriptionFilter.ByRoutingKey(
                        keys.stream().map(BindingKey::new).toList());
    }

    void delete(Subscription subscription) throws Exception {
        deleteDurably(subscriptions, subscription.id());
    }

    void delete(UnreadableSubscription subscription) throws Exception {
        deleteDurably(subscriptions, subscription.id());
    }

    /**
     * Stores a tombstone and then deletes the record. A crash could undo a plain deletion, and the deleted topic or
     * subscription would unexpectedly reappear.
     */
    private static void deleteDurably(KeyValueRecords records, String key) throws Exception {
        records.store(key, new RecordFields().put(ENDED, "true").toString());
        records.delete(key);
    }
}
