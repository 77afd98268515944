/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Permission;
import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.artemis.feature.consumer.AcknowledgementMonitor;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.BalanceAuditor;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.artemis.queue.FirstMessage;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.MessageCount;
import io.quorummq.core.artemis.queue.ProvisionalCounts;
import io.quorummq.core.management.ActivityHistory;
import io.quorummq.core.management.AddressConfiguration;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.ConnectionSummary;
import io.quorummq.core.management.Inventory.ConsumerSummary;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.Inventory.TopicSummary;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.topic.TopicName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the queues, topics, connections and consumers of an engine, with their statistics. */
record ArtemisInventory(ActiveMQServer server, EngineContext context, TopicBroker cmqTopics, OperatorAccess operator)
        implements Inventory {
    private static final Logger LOG = LoggerFactory.getLogger(ArtemisInventory.class);
    private static final Comparator<String> BY_NAME =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    @Override
    public long now() {
        return context.now();
    }

    @Override
    public List<QueueSummary> queues() {
        return operator.queues()
                .flatMap(queue -> counted(queue).stream())
                .sorted(Comparator.comparing(QueueSummary::name, BY_NAME))
                .toList();
    }

    @Override
    public List<QueueSummary> queuesNamed(String name) {
        return operator.queuesNamed(name)
                .flatMap(queue -> counted(queue).stream())
                .toList();
    }

    private Optional<QueueSummary> counted(Queue queue) {
        try {
            return Optional.of(figuresOf(queue));
        } catch (RuntimeException e) {
            LOG.debug("Failed to collect statistics for queue {}; it may just have been deleted", queue.getName(), e);
            return Optional.empty();
        }
    }

    private QueueSummary figuresOf(Queue queue) {
        var record = queue instanceof GateQueue gate ? gate.rules().record() : Optional.<QueueRecord>empty();
        var governing = record.filter(QueueRecord::governed).map(QueueRecord::attributes);
        return new QueueSummary(
                DestinationManager.definitionOf(queue),
                record.map(QueueRecord::id).orElse(""),
                governing.isPresent(),
                queue.isDurable(),
                countsOf(queue),
                monitor().statusOf(queue),
                governing.map(QueueAttributes::deletionAge).orElse(Duration.ZERO));
    }

    private QueueStatistics countsOf(Queue queue) {
        var total = MessageCount.of(queue);
        var isCounting = new ProvisionalCounts(context).isCounting(queue);
        var leased = queue.getDeliveringCount()
                + (queue instanceof GateQueue gate ? gate.table().leased() : 0);
        var delayed = queue.getScheduledCount();
        var pages = queue.getPageSubscription();
        return new QueueStatistics(
                Math.max(0, total - leased - delayed),
                leased,
                delayed,
                pages == null ? 0 : pages.getMessageCount(),
                queue.getConsumerCount(),
                FirstMessage.of(queue).map(FirstMessage::producedMillis).orElse(0L),
                queue.getMessagesAdded(),
                queue.getMessagesAcknowledged(),
                queue.getMessagesExpired(),
                queue instanceof GateQueue gate ? gate.evictor().deadLettered() : queue.getMessagesKilled(),
                isCounting);
    }

    @Override
    public Optional<QueueBalance> balance(String queue) {
        return operator.queuesNamed(queue).findFirst().flatMap(found -> BalanceAuditor.balanceOf(found, context));
    }

    @Override
    public Optional<Long> storedBytes(String queue) {
        return operator.queuesNamed(queue).findFirst().map(found -> Math.max(0, found.getPersistentSize()));
    }

    @Override
    public Optional<Integer> quarantined(String queue) {
        return engineQueue(queue).map(found -> found.quarantine().count());
    }

    @Override
    public Optional<QueueRetryPolicy> retryPolicy(String queue) {
        return engineQueue(queue).map(found -> found.retries().policy());
    }

    @Override
    public Optional<QueueRetryPolicy> configuredRetryPolicy(String queue) {
        return engineQueue(queue).map(found -> found.retries().configured());
    }

    private Optional<EngineQueue> engineQueue(String name) {
        return operator.queuesNamed(name).findFirst().map(found -> found instanceof EngineQueue own ? own : null);
    }

    @Override
    public List<TopicSummary> topics() {
        return server.getPostOffice().getAddresses().stream()
                .flatMap(address -> topic(address.toString()).stream())
                .sorted(Comparator.comparing(TopicSummary::name, BY_NAME))
                .toList();
    }

    @Override
    public Optional<TopicSummary> topic(String name) {
        return operator.findTopic(name)
                .filter(address -> operator.canSee(address.getName()))
                .map(address -> figuresOf(address, idOfTopic(name), subscribersOf(address.getName())));
    }

    private String idOfTopic(String address) {
        return TopicName.fromAddress(operator.tenants().owners().of(address), address)
                .flatMap(cmqTopics::findExact)
                .map(Topic::id)
                .orElse("");
    }

    private List<Binding> subscribersOf(SimpleString address) {
        try {
            return server.getPostOffice().getDirectBindings(address).stream()
                    .filter(binding -> !(binding.getBindable() instanceof Queue queue
                            && queue.getRoutingType() == RoutingType.ANYCAST))
                    .toList();
        } catch (Exception e) {
            throw new IllegalStateException("failed to find the subscriptions of topic " + address, e);
        }
    }

    private TopicSummary figuresOf(AddressInfo topic, String id, List<Binding> subscribers) {
        var counts = subscribers.stream()
                .map(binding -> binding.getBindable() instanceof Queue queue ? countsOf(queue) : QueueStatistics.NONE)
                .reduce(QueueStatistics.NONE, QueueStatistics::plus);
        return new TopicSummary(
                topic.getName().toString(),
                id,
                subscribers.size(),
                topic.getRoutedMessageCount() + topic.getUnRoutedMessageCount(),
                counts);
    }

    @Override
    public List<ActivityHistory.Sample> history() {
        return context.part(HistorySampler.class).historyOf(operator.queues());
    }

    @Override
    public List<ActivityHistory.Sample> history(String queue) {
        return context.part(HistorySampler.class)
                .historyOf(Stream.of(operator.queue("queueName", queue, Permission.SEE)));
    }

    @Override
    public AddressConfiguration configuration(String address) {
        return new AddressConfigurationReader(server, operator).read(address);
    }

    @Override
    public List<ConnectionSummary> connections() {
        return clients().connections();
    }

    @Override
    public List<ConsumerSummary> consumers(String queue) {
        return clients().consumers(operator.queue("queueName", queue, Permission.SEE));
    }

    private ClientInventory clients() {
        return new ClientInventory(server, operator, monitor(), context.part(ResourceLimitEngine.class));
    }

    private AcknowledgementMonitor monitor() {
        return context.part(AcknowledgementMonitor.class);
    }

    @Override
    public Set<String> configuredNames() {
        return ConfiguredNames.of(server);
    }
}
