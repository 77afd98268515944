/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueDependents;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.trace.TracedTopics;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores topics and subscriptions on each new leader before the first message is accepted. */
public final class TopicEngine implements SendStep.Provider, QueueDependents, ActiveMQServerAddressPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(TopicEngine.class);

    private static final Duration HOLD_CHECK_PERIOD = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final TopicCatalog catalog;
    private final TenantEngine tenants;
    private final SubscriptionManager subscriptions;
    private final SubscriberValidator subscribers;
    private final PublishRulesPlugin rules;
    private boolean isRead;

    public TopicEngine(ActiveMQServer server, EngineContext context, SendPolicy policy, TenantEngine tenants) {
        this.tenants = tenants;
        this.server = server;
        var clock = context.clock();
        var records = new TopicRecords(server::getStorageManager, context.unreadableItems());
        this.catalog = new TopicCatalog(server, records, clock, tenants);
        this.subscriptions = new SubscriptionManager(server, records, tenants.owners(), context.level());
        var lookup = new QueueLookup(server, context.queues());
        this.subscribers = new SubscriberValidator(server, subscriptions, lookup, policy, clock);
        this.rules = new PublishRulesPlugin(subscribers, policy.limits());
    }

    /** Returns the address of the topic in a subscription's stored record, or empty if it has no readable one. */
    public static Optional<String> topicOfStoredSubscription(String record) {
        return RecordFields.salvage(record, "topic");
    }

    /** Returns the view of the topics that message tracing needs. */
    public TracedTopics traced() {
        return new TracedTopicsAdapter(catalog, subscriptions);
    }

    TenantEngine tenants() {
        return tenants;
    }

    TopicCatalog catalog() {
        return catalog;
    }

    SubscriptionManager subscriptions() {
        return subscriptions;
    }

    SubscriberValidator subscribers() {
        return subscribers;
    }

    /**
     * Adds the multicast routing type to an address declared in broker.xml if the address is a stored topic. The file
     * may declare only the queue on that address.
     */
    public void preserveTopicRouting(AddressInfo declared) {
        if (catalog.isStored(declared.getName())) {
            declared.addRoutingType(RoutingType.MULTICAST);
        }
    }

    /**
     * Checks and prepares a message that another shard forwards to a topic. Throws {@code CmqException} if a subscribed
     * queue rejects it.
     */
    public void prepareForwarded(SimpleString topic, Message message, @Nullable RoutingType kind)
            throws ActiveMQException {
        if (subscribers.hasSubscriptions(topic, kind)) {
            subscribers.requireCapacity(topic, List.of(message));
            rules.prepare(topic, message);
        }
    }

    /** Throws {@code CmqException} if a subscribed queue would reject the message. */
    public void checkSubscribers(SimpleString topic, Message message, @Nullable RoutingType kind)
            throws ActiveMQException {
        if (subscribers.hasSubscriptions(topic, kind)) {
            subscribers.requireCapacity(topic, List.of(message));
        }
    }

    /** Returns the CMQ subscriptions of all topics in no particular order. */
    public Stream<Subscription> all() {
        return subscriptions.all();
    }

    /** Returns whether the subscription must not deliver, because its owner lacks the permission. */
    public boolean isHeld(Subscription subscription) {
        return new EngineSubscriptionOwners(server).holdReason(subscription).isPresent();
    }

    /** Returns the current state of the subscription with the given ID. */
    public Optional<Subscription> find(String id) {
        return subscriptions.find(id);
    }

    /**
     * Returns the ID of the credential that created the topic, or an empty string for a topic created over JMS or AMQP.
     */
    public String ownerOf(TopicName topic) {
        return catalog.find(topic).map(Topic::owner).orElse("");
    }

    @Override
    public Optional<Filter> filterOf(SimpleString queue) {
        read();
        return subscriptions.filterOf(queue);
    }

    private void read() {
        if (!isRead) {
            isRead = true;
            subscriptions.read();
        }
    }

    @Override
    public void load() {
        read();
        try {
            catalog.load(subscriptions::filterTypeOf);
            subscriptions.load();
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to load the stored topics and subscriptions; the broker cannot start on this node", e);
        }
    }

    @Override
    public void restoreAddressSettings() {
        subscriptions.restoreAddressSettings();
    }

    @Override
    public SendStep sendStep() {
        return rules;
    }

    /**
     * Deletes the subscriptions that forward to the queue, because they would re-create it. This plugin is called last,
     * so no other plugin can still reject the deletion.
     */
    @Override
    public void beforeDestroyQueue(
            Queue queue,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (queue.getRoutingType() == RoutingType.ANYCAST
                && !DeletionRules.isAutoDelete(queue, checkConsumerCount, autoDeleteAddress)) {
            subscriptions.deleteForwardingTo(queue.getName());
        }
    }

    /**
     * Deletes the topic and the subscriptions of a removed address. Artemis never auto-deletes the address of a stored
     * topic, so an administrator must have removed it.
     */
    @Override
    public void afterRemoveAddress(SimpleString address, AddressInfo removed) {
        subscriptions.deleteForTopic(address);
        catalog.addressRemoved(address);
    }

    /** Deletes the push queues of subscriptions that were never stored or have been deleted, and watches the owners. */
    @Override
    public void start() {
        var holds = new SubscriptionHoldMonitor(
                subscriptions, new EngineSubscriptionOwners(server), new HeldMessageMover(server, subscribers));
        BackgroundTasks.every(server.getScheduledPool(), HOLD_CHECK_PERIOD, holds::check);
        server.getPostOffice()
                .getAllBindings()
                .map(binding -> binding.getUniqueName())
                .filter(name -> InternalQueues.PUSH.include(name)
                        && subscriptions.filterOf(name).isEmpty())
                .toList()
                .forEach(this::deleteLeftover);
    }

    private void deleteLeftover(SimpleString queue) {
        try {
            server.destroyQueue(queue, null, false, true, false);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete leftover queue {} of a deleted subscription; will retry at the next start",
                    queue,
                    e);
        }
    }
}
