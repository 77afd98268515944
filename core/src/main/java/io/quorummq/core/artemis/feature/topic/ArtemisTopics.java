/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.MessageCount;
import io.quorummq.core.artemis.queue.ProvisionalCounts;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.PublishedMessage;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionOwner;
import io.quorummq.core.topic.SubscriptionOwners;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.topic.TopicName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;

/** Implements CMQ topics on the addresses of an embedded Artemis server. */
public final class ArtemisTopics implements TopicBroker {
    private final ActiveMQServer server;
    private final TopicCatalog catalog;
    private final TenantEngine tenants;
    private final SubscriptionManager subscriptions;
    private final HttpDeliveries deliveries;
    private final CallerPermissions permissions;
    private final CmqTopicPublisher publisher;
    private final MessagePolicyCheck policies;
    private final ProvisionalCounts counts;
    private final InstantSource clock;
    private final FutureExecutor control;

    /**
     * Creates the topic broker.
     *
     * @param control runs changes sequentially; they block on disk writes
     */
    public ArtemisTopics(
            ActiveMQServer server,
            TopicEngine engine,
            HttpDeliveries deliveries,
            CallerPermissions permissions,
            SendPolicy policy,
            DuplicateSendHandler repeatedSends,
            EngineContext context,
            FutureExecutor control) {
        this.server = server;
        this.catalog = engine.catalog();
        this.tenants = engine.tenants();
        this.subscriptions = engine.subscriptions();
        this.deliveries = deliveries;
        this.permissions = permissions;
        this.clock = context.clock();
        this.publisher = new CmqTopicPublisher(server, engine.subscribers(), policy, repeatedSends, context);
        this.policies = context.part(PluginEngine.class);
        this.counts = new ProvisionalCounts(context);
        this.control = control;
    }

    @Override
    public MessagePolicyCheck policies() {
        return policies;
    }

    @Override
    public List<Topic> topics() {
        return catalog.all();
    }

    @Override
    public Optional<Topic> find(TopicName name) {
        return catalog.find(name);
    }

    @Override
    public Optional<Topic> findExact(TopicName name) {
        return catalog.exact(name);
    }

    @Override
    public Optional<String> missingPermission(String account, Permission permission, TopicName topic) {
        return permissions.missingPermission(account, permission, TopicCatalog.addressOf(topic));
    }

    @Override
    public CompletionStage<Topic> create(
            TopicName name, String owner, int maxMessageBytes, FilterType filterType, boolean trace) {
        return control.call(() -> catalog.create(name, owner, maxMessageBytes, filterType, trace));
    }

    @Override
    public CompletionStage<Topic> update(Topic topic, int maxMessageBytes, boolean trace) {
        return control.call(() -> catalog.store(new Topic(
                topic.name(),
                topic.id(),
                topic.owner(),
                maxMessageBytes,
                topic.filterType(),
                trace,
                topic.created(),
                now())));
    }

    @Override
    public CompletionStage<Void> deleteTopic(String address) {
        return control.call(() -> {
            catalog.delete(address);
            return null;
        });
    }

    @Override
    public List<Subscription> subscriptions(Topic topic) {
        return catalog.isStored(TopicCatalog.addressOf(topic.name())) ? subscriptions.of(topic.name()) : List.of();
    }

    @Override
    public List<Subscription> subscriptions() {
        return subscriptions.all().toList();
    }

    @Override
    public CompletionStage<Subscription> subscribe(
            Topic topic,
            SubscriptionName name,
            String creator,
            Optional<SubscriptionOwner> owner,
            SubscriptionTarget target,
            SubscriptionFilter filter) {
        return control.call(() -> {
            requireStorable(target);
            tenants.requireSubscriptionCapacity(TopicCatalog.addressOf(topic.name()));
            catalog.ensureStored(topic);
            var now = now();
            var id = subscriptions.idFor(topic.name(), name, target);
            var made = new Subscription(topic.name(), name, id, creator, owner, target, filter, now, now);
            subscriptions.add(made);
            subscriptions.queueOf(made).ifPresent(deliveries::open);
            return made;
        });
    }

    @Override
    public SubscriptionOwners owners() {
        return new EngineSubscriptionOwners(server);
    }

    @Override
    public CompletionStage<Subscription> update(
            Subscription subscription, SubscriptionTarget target, SubscriptionFilter filter) {
        return control.call(() -> {
            requireStorable(target);
            var changed = subscription.changed(target, filter, now());
            subscriptions.change(changed);
            return changed;
        });
    }

    @Override
    public CompletionStage<Void> delete(Subscription subscription) {
        return control.call(() -> {
            subscriptions.remove(subscription);
            return null;
        });
    }

    @Override
    public long count(Subscription subscription) {
        return subscriptions.queueOf(subscription).map(MessageCount::of).orElse(0L);
    }

    @Override
    public Optional<PushStatus> pushStatus(Subscription subscription) {
        return subscriptions
                .queueOf(subscription)
                .filter(queue -> subscription.target() instanceof SubscriptionTarget.HttpTarget)
                .map(deliveries::status);
    }

    @Override
    public CompletionStage<Long> retry(Subscription subscription) {
        return deliveries.retry(subscriptions
                .queueOf(subscription)
                .orElseThrow(() -> CmqError.SUBSCRIPTION_NOT_FOUND.because("subscriptionName", subscription.name())));
    }

    @Override
    public long count(Topic topic) {
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getAddress().equals(TopicCatalog.addressOf(topic.name())))
                .map(binding -> binding.getBindable())
                .filter(bound -> bound instanceof Queue queue && queue.getRoutingType() == RoutingType.MULTICAST)
                .mapToLong(bound -> MessageCount.of((Queue) bound))
                .sum();
    }

    @Override
    public boolean isCounting(TopicName topic) {
        try {
            return server.getPostOffice().getBindingsForAddress(TopicCatalog.addressOf(topic)).getBindings().stream()
                    .anyMatch(binding -> binding.getBindable() instanceof Queue queue && counts.request(queue));
        } catch (Exception e) {
            throw new IllegalStateException("failed to find the subscriptions of topic " + topic, e);
        }
    }

    @Override
    public CompletionStage<List<MessageId>> publish(Topic topic, List<PublishedMessage> messages) {
        return publisher.publish(topic.name(), messages);
    }

    @Override
    public CompletionStage<List<MessageId>> publishOnce(
            Topic topic, List<PublishedMessage> messages, DeduplicationId id) {
        return publisher.publishOnce(topic, messages, id);
    }

    private void requireStorable(SubscriptionTarget target) {
        var parameter = target instanceof SubscriptionTarget.QueueTarget ? "endpoint" : "deadLetterQueueName";
        target.referencedQueue().ifPresent(queue -> catalog.names().requireStorable(parameter, queue));
    }

    /** Returns the current time with the millisecond precision in which it is stored. */
    private Instant now() {
        return Instant.ofEpochMilli(clock.millis());
    }
}
