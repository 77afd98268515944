/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.CmqResourceIds;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionOwners;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages CMQ subscriptions. Each is a binding on its topic's address: either a forwarder to a queue or a queue of
 * messages to push. A forwarder that is held gets such a queue too. A subscription's record is deleted before its push
 * queue, so a push queue without a record is a leftover.
 */
final class SubscriptionManager {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionManager.class);
    private static final String FORWARDER = "quorummq.forward.";

    private final ActiveMQServer server;
    private final TopicRecords records;
    private final TenantResolver owners;
    private final FeatureLevel level;
    private final SubscriptionOwners users;
    private final Map<String, QueueForwarder> forwarders = new ConcurrentHashMap<>();
    private final Map<String, BoundSubscription> bound = new ConcurrentHashMap<>();

    /** These deliver no messages, but keep their push queues. They are keyed by ID. */
    private final Map<String, UnreadableSubscription> unreadable = new ConcurrentHashMap<>();

    private record BoundSubscription(Subscription subscription, SubscriptionFilterAdapter filter) {}

    SubscriptionManager(ActiveMQServer server, TopicRecords records, TenantResolver owners, FeatureLevel level) {
        this.server = server;
        this.records = records;
        this.owners = owners;
        this.level = level;
        this.users = new EngineSubscriptionOwners(server);
    }

    /**
     * Reads the stored subscriptions. Must be called before the queues are created, because they look up their filters.
     */
    void read() {
        records.subscriptions(lost -> unreadable.put(lost.id(), lost)).forEach(this::put);
    }

    private BoundSubscription put(Subscription subscription) {
        var made = new BoundSubscription(subscription, new SubscriptionFilterAdapter(subscription.filter()));
        bound.put(subscription.id(), made);
        return made;
    }

    void load() throws Exception {
        for (var each : bound.values()) {
            if (each.subscription.target() instanceof SubscriptionTarget.QueueTarget ofQueue) {
                forward(each, ofQueue.queue());
            }
        }
    }

    /** Returns the filter for the queue if it is the push queue of a subscription. */
    Optional<Filter> filterOf(SimpleString queue) {
        var id = InternalQueues.PUSH.id(queue);
        return id.map(bound::get)
                .<Filter>map(one ->
                        one.subscription.target() instanceof SubscriptionTarget.QueueTarget ? noMessage() : one.filter)
                .or(() -> id.map(unreadable::get).map(UnreadableSubscription::matcher));
    }

    /** Only its forwarder routes messages to the queue of a held subscription. */
    private static Filter noMessage() {
        try {
            return FilterImpl.createFilter("FALSE");
        } catch (ActiveMQException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the unreadable subscriptions that would miss a publish to the address, because they have no push queue. One
     * whose topic is unknown counts for every stored topic.
     */
    List<UnreadableSubscription> unservedAt(SimpleString address) {
        if (unreadable.isEmpty()) {
            return List.of();
        }
        var topic = address.toString();
        return unreadable.values().stream()
                .filter(lost -> lost.topic().map(topic::equals).orElseGet(() -> records.hasTopic(topic)))
                .filter(lost -> pushQueue(lost.id()).isEmpty())
                .toList();
    }

    FilterType filterTypeOf(TopicName topic) {
        return of(topic).stream().anyMatch(one -> one.filter() instanceof SubscriptionFilter.ByRoutingKey)
                ? FilterType.ROUTING_KEY
                : FilterType.TAGS;
    }

    /** Returns the ID for a new subscription. One that replaces an unreadable subscription inherits its ID and its messages. */
    String idFor(TopicName topic, SubscriptionName name, SubscriptionTarget target) {
        var replaced = unreadable.values().stream()
                .filter(lost -> lost.name().equalsIgnoreCase(name.value())
                        && topicOf(lost).map(topic.address()::equals).orElse(true))
                .map(UnreadableSubscription::id)
                .findAny();
        if (target instanceof SubscriptionTarget.QueueTarget
                && replaced.flatMap(this::pushQueue).isPresent()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "protocol",
                    "queue",
                    "http, because this replaces an unreadable HTTP subscription of the same name");
        }
        return replaced.orElseGet(
                () -> CmqResourceIds.of("subsc-", server.getStorageManager().generateID()));
    }

    private Optional<String> topicOf(UnreadableSubscription lost) {
        return pushQueue(lost.id()).map(queue -> queue.getAddress().toString()).or(lost::topic);
    }

    /** Returns the subscription with the given ID. */
    Optional<Subscription> find(String id) {
        return Optional.ofNullable(bound.get(id)).map(BoundSubscription::subscription);
    }

    /** Returns all subscriptions in no particular order. */
    Stream<Subscription> all() {
        return bound.values().stream().map(BoundSubscription::subscription);
    }

    /** Returns the subscriptions of a topic, ordered by name. */
    List<Subscription> of(TopicName topic) {
        return all().filter(subscription -> subscription.topic().equals(topic))
                .sorted(Comparator.comparing(
                        subscription -> subscription.name().value(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    /**
     * Binds and stores a subscription. It receives messages before it is stored, which is harmless because its creation
     * has not been confirmed yet.
     */
    void add(Subscription subscription) throws Exception {
        var made = put(subscription);
        bind(made);
        records.store(subscription);
        if (unreadable.remove(subscription.id()) != null) {
            queueOf(subscription).ifPresent(queue -> queue.setFilter(made.filter));
        }
    }

    private void bind(BoundSubscription made) throws Exception {
        if (made.subscription.target() instanceof SubscriptionTarget.QueueTarget ofQueue) {
            forward(made, ofQueue.queue());
        } else {
            createPushQueue(made.subscription);
        }
    }

    private void createPushQueue(Subscription subscription) throws Exception {
        server.createQueue(
                QueueConfiguration.of(InternalQueues.PUSH.name(subscription.id()))
                        .setAddress(TopicCatalog.addressOf(subscription.topic()))
                        .setRoutingType(RoutingType.MULTICAST)
                        .setDurable(true)
                        .setAutoDelete(false)
                        .setAutoCreateAddress(true),
                true);
    }

    private void forward(BoundSubscription made, QueueName queue) throws Exception {
        var topic = TopicCatalog.addressOf(made.subscription.topic());
        var forwarder = new QueueForwarder(
                server,
                owners,
                level,
                forwarderName(made.subscription),
                topic,
                queue,
                made.filter,
                new Backlog(made.subscription));
        forwarders.put(made.subscription.id(), forwarder);
        disableDeadLetterOnNoRoute(topic.toString());
        server.getPostOffice()
                .addBinding(new DivertBinding(server.getStorageManager().generateID(), topic, forwarder));
    }

    /** Adds again the address settings of the topics that have forwarders. */
    void restoreAddressSettings() {
        all().filter(subscription -> subscription.target() instanceof SubscriptionTarget.QueueTarget)
                .map(subscription -> subscription.topic().address())
                .distinct()
                .forEach(this::disableDeadLetterOnNoRoute);
    }

    /**
     * Turns off dead-lettering of unrouted messages for the topic if {@code broker.xml} enables it, because Artemis
     * treats a message that only forwarders accepted as unrouted.
     */
    private void disableDeadLetterOnNoRoute(String topic) {
        var settings = server.getAddressSettingsRepository();
        var known = settings.getMatch(topic);
        if (!known.isSendToDLAOnNoRoute()) {
            return;
        }
        try {
            settings.addMatch(topic, new AddressSettings(known).setSendToDLAOnNoRoute(false));
        } catch (PatternSyntaxException e) {
            LOG.warn(
                    "Failed to turn off send-to-dla-on-no-route for topic {}, because Artemis reads the name as an"
                            + " invalid regular expression. Messages that only queue subscriptions receive will also"
                            + " be dead-lettered.",
                    topic);
        }
    }

    private static SimpleString forwarderName(Subscription subscription) {
        return SimpleString.of(FORWARDER + subscription.id());
    }

    /** Replaces the subscription with the same ID. The target must be of the same kind as before. */
    void change(Subscription changed) throws Exception {
        var now = bound.get(changed.id());
        if (now == null) {
            throw CmqError.SUBSCRIPTION_NOT_FOUND.because("subscriptionName", changed.name());
        }
        records.store(changed);
        now.filter.change(changed.filter());
        bound.put(changed.id(), new BoundSubscription(changed, now.filter));
        if (changed.target() instanceof SubscriptionTarget.QueueTarget ofQueue) {
            forwarderOf(changed).orElseThrow().setForwardAddress(QueueAddress.of(ofQueue.queue()));
        }
    }

    void remove(Subscription subscription) throws Exception {
        if (bound.remove(subscription.id()) != null) {
            records.delete(subscription);
            unbind(subscription);
        }
    }

    private void unbind(Subscription subscription) throws Exception {
        if (forwarders.remove(subscription.id()) != null) {
            server.getPostOffice().removeBinding(forwarderName(subscription), null, false);
        }
        if (queueOf(subscription).isPresent()) {
            server.destroyQueue(InternalQueues.PUSH.name(subscription.id()), null, false, true, false);
        }
    }

    /** Deletes the subscriptions that forward to the given queue. */
    void deleteForwardingTo(SimpleString queue) {
        all().filter(subscription -> subscription.target() instanceof SubscriptionTarget.QueueTarget ofQueue
                        && QueueAddress.of(ofQueue.queue()).equals(queue))
                .forEach(this::tryRemove);
    }

    /** Deletes the subscriptions of the topic at the given address. */
    void deleteForTopic(SimpleString address) {
        for (var lost : List.copyOf(unreadable.values())) {
            if (lost.topic().equals(Optional.of(address.toString()))) {
                try {
                    records.delete(lost);
                    unreadable.remove(lost.id());
                } catch (Exception e) {
                    LOG.warn(
                            "Failed to delete unreadable subscription {} of a deleted topic; it stays disabled",
                            lost.id(),
                            e);
                }
            }
        }
        all().filter(subscription ->
                        TopicCatalog.addressOf(subscription.topic()).equals(address))
                .forEach(this::tryRemove);
    }

    private void tryRemove(Subscription subscription) {
        try {
            remove(subscription);
            LOG.info(
                    "Deleted subscription {} of topic {} because its topic or target queue was deleted",
                    subscription.name(),
                    subscription.topic());
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete subscription {} of topic {} after its topic or target queue was deleted;"
                            + " the leftover subscription may remain in storage",
                    subscription.name(),
                    subscription.topic(),
                    e);
        }
    }

    Optional<QueueForwarder> forwarderOf(Subscription subscription) {
        return Optional.ofNullable(forwarders.get(subscription.id()));
    }

    /** Returns the queue of messages waiting to be delivered. A subscription for a queue has one only if it was held. */
    Optional<GateQueue> queueOf(Subscription subscription) {
        return pushQueue(subscription.id());
    }

    private Optional<GateQueue> pushQueue(String id) {
        return Optional.ofNullable(server.locateQueue(InternalQueues.PUSH.name(id)))
                .filter(GateQueue.class::isInstance)
                .map(GateQueue.class::cast);
    }

    private final class Backlog implements SubscriptionBacklog {
        private final Subscription first;

        Backlog(Subscription first) {
            this.first = first;
        }

        @Override
        public boolean isHeld() {
            var now = bound.get(first.id());
            return now != null && users.holdReason(now.subscription).isPresent();
        }

        @Override
        public Optional<GateQueue> find() {
            return queueOf(first);
        }

        @Override
        public GateQueue create() throws Exception {
            if (find().isEmpty()) {
                createPushQueue(first);
            }
            return find().orElseThrow();
        }
    }
}
