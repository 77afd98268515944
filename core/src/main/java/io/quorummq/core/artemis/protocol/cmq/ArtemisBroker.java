/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.ListCache;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.feature.consumer.DeliverySettings;
import io.quorummq.core.artemis.feature.half.HalfMessageEngine;
import io.quorummq.core.artemis.feature.management.ManagementEngine;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.push.PushQueues;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.rewind.RewindEngine;
import io.quorummq.core.artemis.feature.topic.ArtemisTopics;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.BalanceAuditor;
import io.quorummq.core.artemis.queue.CatalogLists;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.MessageCount;
import io.quorummq.core.artemis.queue.ProvisionalCounts;
import io.quorummq.core.artemis.queue.QueueLeaseControl;
import io.quorummq.core.artemis.queue.catalog.CaseConflicts;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.queue.catalog.DestinationNames;
import io.quorummq.core.artemis.queue.catalog.QueueAliases;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.commit.TimedDeduplication;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.tenant.ArtemisTenants;
import io.quorummq.core.artemis.tenant.ConsumerTracker;
import io.quorummq.core.artemis.tenant.ForeignAddressGuard;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.HalfMessages;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.queue.OutboxFlushResult;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.queue.QualifiedQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.RequestGate;
import io.quorummq.core.queue.RewindPreview;
import io.quorummq.core.queue.TimingStatistics;
import io.quorummq.core.queue.UnreadableStatus;
import io.quorummq.core.remote.ForeignQueueNames;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.trace.Traces;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;

/** Implements the broker interface of the CMQ API on the queues of an embedded Artemis server. */
public final class ArtemisBroker implements Broker {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final BalanceAuditor auditor;
    private final CallerPermissions permissions;
    private final QueueLookup lookup;
    private final DestinationNames names;
    private final QueueAliases spellings;
    private final QueueRecords records;
    private final CmqSender sender;
    private final LeasedMessageDeleter deletion;
    private final DeferredResponses answers;
    /**
     * Runs operations that create or change queues and topics. They block on disk I/O, so they run serially on a broker
     * thread.
     */
    private final FutureExecutor control;

    private final TopicBroker topics;
    private final Traces traces;
    private final Tenants tenants;
    private final RequestGate requests = new RequestGate();

    public ArtemisBroker(
            ActiveMQServer server,
            EngineContext context,
            CredentialSecurityManager security,
            SendPolicy policy,
            DuplicateSendHandler repeatedSends,
            DeferredResponses answers,
            Credentials credentials) {
        this.server = server;
        this.context = context;
        this.auditor = new BalanceAuditor(server, context);
        this.traces = context.part(TraceEngine.class);
        this.permissions = new CallerPermissions(server, security);
        this.spellings = context.part(QueueAliases.class);
        this.lookup = new QueueLookup(server, context.queues());
        this.names = new DestinationNames(
                server.getConfiguration(), context.part(TenantEngine.class).owners());
        this.records = context.part(QueueRecords.class);
        this.sender =
                new CmqSender(server, repeatedSends, context.part(TimedDeduplication.class), policy, context.clock());
        this.deletion = new LeasedMessageDeleter(server, answers);
        this.answers = answers;
        this.control = new FutureExecutor(server.getExecutorFactory().getExecutor());
        this.tenants = new ArtemisTenants(
                server,
                context.part(TenantEngine.class),
                credentials,
                permissions::mayManage,
                new StoredReferences(records, context.part(TopicEngine.class), context.part(OutboxEngine.class))
                        ::conflictWith,
                control,
                context.clock(),
                context.part(ConsumerTracker.class));
        this.topics = new ArtemisTopics(
                server,
                context.part(TopicEngine.class),
                context.part(PushQueues.class),
                permissions,
                policy,
                repeatedSends,
                context,
                control);
    }

    @Override
    public FeatureLevel level() {
        return context.level();
    }

    @Override
    public RequestGate requests() {
        return requests;
    }

    @Override
    public TopicBroker topics() {
        return topics;
    }

    @Override
    public Optional<Tenants> tenants() {
        return Optional.of(tenants);
    }

    @Override
    public MessagePolicyCheck policies() {
        return context.part(PluginEngine.class);
    }

    @Override
    public Traces traces() {
        return traces;
    }

    @Override
    public Inventory inventory(String account) {
        return context.part(ManagementEngine.class).inventory(account, Optional.empty(), topics);
    }

    @Override
    public Inventory inventory(String account, TenantName tenant) {
        return context.part(ManagementEngine.class).inventory(account, Optional.of(tenant), topics);
    }

    @Override
    public QueueManagement management(String account) {
        return context.part(ManagementEngine.class).management(account, Optional.empty(), control, this::deleteAll);
    }

    @Override
    public QueueManagement management(String account, TenantName tenant) {
        return context.part(ManagementEngine.class).management(account, Optional.of(tenant), control, this::deleteAll);
    }

    @Override
    public List<QueueRecord> queues() {
        return unsortedQueues()
                .sorted(Comparator.comparing(queue -> queue.name().value(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    @Override
    public Stream<QueueRecord> queuesOf(TenantName tenant) {
        return unsortedQueues().filter(queue -> queue.name().tenant().equals(tenant));
    }

    @Override
    public Stream<QueueRecord> deadLetterSourcesOf(QueueName target) {
        return context.queues().deadLetterSourcesOf(target).map(records::of).flatMap(Optional::stream);
    }

    @Override
    public ListCache lists(String account, boolean includeTemporary) {
        return context.part(CatalogLists.class).of(account, includeTemporary);
    }

    private Stream<QueueRecord> unsortedQueues() {
        return context.queues().all().stream().map(records::of).flatMap(Optional::stream);
    }

    @Override
    public long queueCountBound() {
        return (long) context.queues().loaded().size()
                + context.queues().deferred().size();
    }

    @Override
    public List<NonCmqQueue> otherQueues() {
        return lookup.others();
    }

    @Override
    public Optional<QueueRecord> find(QueueName name) {
        return lookup.findIgnoringCase(name).flatMap(records::of);
    }

    @Override
    public Optional<QueueRecord> resolve(QueueName name) {
        return spellings.queue(name).flatMap(records::of);
    }

    @Override
    public boolean isCaseInsensitive(QueueRecord queue) {
        return queue.governed() && context.part(CaseConflicts.class).isCaseInsensitive(queue.name());
    }

    @Override
    public Optional<String> nameConflict(QueueName name) {
        return names.isUsable(name) ? lookup.describeNameConflict(name) : Optional.empty();
    }

    @Override
    public Optional<QueueRecord> findTemporary(QueueName name) {
        return lookup.findTemporary(name).map(queue -> {
            var created = Instant.ofEpochMilli(queue.getCreatedTimestamp());
            var hasPrefix = queue.getName().equals(QueueAddress.of(name));
            return new QueueRecord(
                    hasPrefix ? name : name.withTenant(TenantName.DEFAULT),
                    QueueRecords.idOf(queue),
                    QueueAttributes.UNSET,
                    false,
                    created,
                    created);
        });
    }

    @Override
    public Optional<String> missingPermission(String account, Permission permission, QueueName name) {
        // A new queue is plain, and a qualified namesake may be gone by the time it is created.
        var destination = lookup.findQualified(name)
                .filter(queue -> permission != Permission.CREATE)
                .map(QueueAddress::qualifiedName)
                .orElseGet(() -> QueueAddress.of(name));
        return permissions.missingOnQueue(account, permission, destination);
    }

    @Override
    public Optional<QualifiedQueue> findQualified(QueueName name) {
        return lookup.findQualified(name)
                .map(queue -> new QualifiedQueue(
                        name, queue.getAddress().toString(), queue.getRoutingType() == RoutingType.MULTICAST));
    }

    @Override
    public ForeignQueueNames foreignQueues() {
        return context.part(ForeignAddressGuard.class).foreignQueues();
    }

    @Override
    public Duration ackTimeout(QueueRecord queue) {
        return context.part(DeliverySettings.class).ackTimeout(gate(queue.name()));
    }

    @Override
    public boolean isAlias(QueueName name) {
        return spellings.contains(name);
    }

    @Override
    public CompletionStage<QueueRecord> create(QueueName name, QueueAttributes attributes) {
        return control.call(() -> {
            var now = Instant.ofEpochMilli(context.now());
            requireStorable(name, attributes);
            var address = QueueAddress.of(name);
            if (server.getPostOffice().getBinding(address) != null) {
                throw CmqError.QUEUE_EXISTS.exception();
            }
            context.part(TenantEngine.class).requireCapacity(QueueAddress.queue(address));
            var pending = new QueueRecord(name, "", attributes, true, now, now);
            // Store the record first, because a queue without its attributes would be worse than attributes without a
            // queue.
            records.store(pending);
            try {
                server.createQueue(QueueAddress.queue(address), true);
            } catch (ActiveMQAMQPNotFoundException wasTemporary) {
                records.delete(name);
                throw CmqError.QUEUE_NAME_FORMAT.because(
                        "queueName", name, "a name other than that of a deleted temporary queue");
            }
            var queue = gate(name);
            var created = new QueueRecord(name, QueueRecords.idOf(queue), attributes, true, now, now);
            apply(queue, created);
            return created;
        });
    }

    @Override
    public CompletionStage<QueueRecord> update(QueueRecord queue, QueueAttributes attributes) {
        return control.call(() -> {
            var gate = gate(queue.name());
            requireStorable(queue.name(), attributes);
            var modified = Instant.ofEpochMilli(context.now());
            var updated = new QueueRecord(queue.name(), queue.id(), attributes, true, queue.created(), modified);
            records.store(updated);
            apply(gate, updated);
            rewinds().applyAttributes(gate);
            return updated;
        });
    }

    /** Returns when the attributes are also in effect for the producers of other shards. */
    private void apply(GateQueue queue, QueueRecord record) throws Exception {
        queue.apply(record);
        context.part(RemoteEngine.class).ruleChanges().announce(queue);
        server.getStorageManager().waitOnOperations();
    }

    @Override
    public CompletionStage<Long> countTooOld(QueueRecord queue, QueueAttributes attributes, int messagesMax) {
        var maxAge = attributes.maxAge();
        return maxAge.isEmpty()
                ? CompletableFuture.completedStage(0L)
                : control.call(() ->
                        OverageMessageCounter.count(gate(queue.name()), maxAge.get(), messagesMax, context.now()));
    }

    @Override
    public CompletionStage<Void> delete(QueueRecord queue) {
        return control.call(() -> {
            new DeletionRules(server).deleteUnused(gate(queue.name()));
            server.getStorageManager().waitOnOperations(); // Other shards learn of the deletion.
            return null;
        });
    }

    @Override
    public CompletionStage<Void> clear(QueueRecord queue) {
        return control.call(() -> gate(queue.name())).thenCompose(this::deleteAll);
    }

    private CompletionStage<Void> deleteAll(Queue queue) {
        try (var operation = new StorageOperation(server)) {
            // Clear the duplicate IDs first, so that a retried send is not reported as a duplicate of a deleted
            // message.
            sender.forgetIds(queue);
            queue.deleteAllReferences();
            return operation.whenDurable(queue).thenAccept(cleared -> {});
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletionStage<Void> rewind(QueueRecord queue, Instant since) {
        var client = gate(queue.name()).trace().client();
        return control.call(() -> gate(queue.name()))
                .thenCompose(gate -> rewinds().rewind(gate, inRange(since, queue), client));
    }

    @Override
    public CompletionStage<RewindPreview> previewRewind(QueueRecord queue, Instant since) {
        return control.call(() -> gate(queue.name()))
                .thenCompose(gate -> rewinds().preview(gate, inRange(since, queue)));
    }

    private RewindEngine rewinds() {
        return context.part(RewindEngine.class);
    }

    /**
     * Checks that the start time is within the replay window. The start of the window is truncated to seconds, because
     * CMQ callers specify whole seconds.
     */
    private Instant inRange(Instant since, QueueRecord queue) {
        var now = Instant.ofEpochMilli(context.now());
        var first = now.minus(queue.attributes().rewind()).truncatedTo(ChronoUnit.SECONDS);
        if (since.toEpochMilli() > context.now() || since.isBefore(first)) {
            throw CmqError.REWIND_TIME.because(
                    "startConsumeTime", since.getEpochSecond(), first.getEpochSecond() + " to " + now.getEpochSecond());
        }
        return since;
    }

    @Override
    public QueueCounts counts(QueueRecord queue) {
        var gate = gate(queue.name());
        var isCounting = new ProvisionalCounts(context).request(gate);
        var total = MessageCount.of(gate);
        var first = Optional.ofNullable(gate.peekFirstMessage()).map(MessageReference::getMessage);
        var oldest = first.map(MessageMapper::enqueuedMillis)
                .filter(enqueued -> enqueued > 0)
                .map(Instant::ofEpochMilli);
        var pages = gate.getPageSubscription();

        var delayed = gate.hidden().delayed();
        var leased = gate.table().leased() + gate.getDeliveringCount();
        return new QueueCounts(
                Math.max(0, total - leased - delayed - gate.quarantine().count()),
                leased,
                delayed,
                rewinds().count(gate),
                pages == null ? 0 : pages.getMessageCount(),
                gate.getMessagesAdded(),
                gate.getMessagesAcknowledged(),
                oldest,
                TimeMetricsCollector.next(gate),
                first.flatMap(MessageMapper::deadLetter),
                gate.groups().heldBackCount(),
                gate.isReadAheadBlocked(),
                gate.isPaused(),
                isCounting);
    }

    @Override
    public HalfMessages halfMessages(QueueRecord queue) {
        return context.part(HalfMessageEngine.class).of(gate(queue.name()));
    }

    @Override
    public List<UnreadableStatus> unreadableItems() {
        return context.unreadableItems().status();
    }

    @Override
    public long dropped(MessageEnd reason) {
        return context.drops().count(reason);
    }

    @Override
    public List<Imbalance> imbalances() {
        return auditor.imbalances();
    }

    @Override
    public List<OutboxStatus> outboxes() {
        return context.part(OutboxEngine.class).waiting();
    }

    @Override
    public boolean isOnlyReceiver(QueueName queue) {
        return lookup.findQualified(queue).isEmpty()
                && context.part(OutboxEngine.class).control().isOnlyReceiver(queue);
    }

    @Override
    public CompletionStage<OutboxFlushResult> discardWaiting(QueueName queue) {
        return context.part(OutboxEngine.class).control().discardFor(queue);
    }

    @Override
    public List<LimitUsage> limits() {
        return context.part(ResourceLimitEngine.class).usage();
    }

    @Override
    public TimingStatistics timeFigures() {
        return new TimeMetricsCollector(context).now();
    }

    @Override
    public CompletionStage<List<MessageId>> send(QueueRecord queue, List<NewMessage> messages) {
        return sender.send(sendTarget(queue), queue, messages);
    }

    @Override
    public CompletionStage<List<MessageId>> sendOnce(QueueRecord queue, List<NewMessage> messages, DeduplicationId id) {
        return sender.sendOnce(sendTarget(queue), queue, messages, id);
    }

    @Override
    public CompletionStage<List<MessageId>> sendDistinct(
            QueueRecord queue, List<NewMessage> messages, List<String> keys) {
        return sender.sendDistinct(sendTarget(queue), queue, messages, keys);
    }

    @Override
    public CompletableFuture<List<Delivery>> receive(
            QueueRecord queue, int max, Duration wait, Duration visibility, Receiver receiver) {
        var gate = gate(queue.name());
        if (gate.leases().areFull()) {
            throw CmqError.TOO_MANY_INACTIVE.because("queueName", queue.name());
        }
        gate.rules().rate().admit(TrafficClass.RECEIVE, Duration.ZERO);
        return gate.rules()
                .tenant()
                .countWhileWaiting(
                        wait,
                        () -> new ReservingReader(gate, ConversionMemory.ofThisProcess(), receiver)
                                .receive(max, wait, visibility));
    }

    @Override
    public LeaseControl leases(QueueRecord queue) {
        return new QueueLeaseControl(gate(queue.name()), server, context, answers);
    }

    @Override
    public CompletionStage<List<ReceiptHandle>> deleteLeased(QueueRecord queue, List<ReceiptHandle> handles) {
        var gate = gate(queue.name());
        var deleted = deletion.delete(gate, gate.leases(), handles);
        return !QueueAttribute.LATE_DELETES.isOn(queue.attributes())
                ? deleted
                : deleted.thenCompose(invalid -> invalid.isEmpty()
                        ? deleted
                        : new QueueLeaseControl(gate, server, context, answers).deleteEnded(invalid));
    }

    @Override
    public int receiveCount(QueueRecord queue, long storedId) {
        return gate(queue.name())
                .table()
                .lease(storedId)
                .map(Lease::receiveCount)
                .orElse(0);
    }

    private void requireStorable(QueueName name, QueueAttributes attributes) {
        names.requireStorable("queueName", name);
        attributes.deadLetterQueue().ifPresent(target -> names.requireStorable("deadLetterQueue", target));
        if (!context.level().allows(FeatureLevel.SQS) && attributes.sqsSetting().isPresent()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "queueName", name, "no " + attributes.sqsSetting().get() + " until every node is upgraded");
        }
        var isNew = attributes
                        .deadLetterPolicy()
                        .filter(policy -> !policy.isComplete())
                        .isPresent()
                || attributes.optional().keySet().stream().anyMatch(QueueAttribute::isBackOff);
        if (isNew && !context.level().allows(FeatureLevel.RETRY_POLICIES)) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "queueName",
                    name,
                    "no back-off, and only a dead-letter policy with a queue and a limit, until every node is upgraded");
        }
    }

    private GateQueue sendTarget(QueueRecord queue) {
        return lookup.findExact(queue.name())
                .or(() -> lookup.temporaryAt(queue.name())
                        .filter(found -> QueueRecords.idOf(found).equals(queue.id())))
                .orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because("queueName", queue.name()));
    }

    private GateQueue gate(QueueName name) {
        return lookup.findExact(name).orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because("queueName", name));
    }
}
