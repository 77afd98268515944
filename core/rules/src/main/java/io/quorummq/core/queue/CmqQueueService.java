/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.Limits;
import io.quorummq.core.ListCache;
import io.quorummq.core.Page;
import io.quorummq.core.Permission;
import io.quorummq.core.Precondition;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.management.StrictNamesInventory;
import io.quorummq.core.management.TenantInventory;
import io.quorummq.core.management.TenantManagement;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.tenant.TenantDirectory;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicCaller;
import io.quorummq.core.topic.TopicName;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates, changes, lists and deletes CMQ queues for one account, and enforces the rules that span more than one queue.
 *
 * <p>A call is rejected by throwing {@link io.quorummq.core.CmqException} or by returning a stage that fails with one.
 * The error is 6000/10050 while no broker is active on this node. No method blocks. Changes to queues run sequentially
 * in call order, so that two callers cannot both pass a check that allows only one of them.
 *
 * <p>If the tenant is spread over several shards, this class serves one shard's {@linkplain #part() part}, and checks
 * that involve another shard go through {@link RemoteQueues}.
 */
public final class CmqQueueService {
    private final Supplier<Optional<Broker>> active;
    private final Limits limits;
    private final Function<Tenants, TenantDirectory> directory;
    private final ChangeSequencer changes;
    private final Optional<String> account;
    private final TenantName tenant;
    private final RemoteQueues remote;
    private final boolean isCmqRequest;
    private final Precondition precondition;

    /**
     * Creates the unrestricted view that this process itself uses.
     *
     * @param active supplies the broker that is active on this node, if any; called for every operation
     */
    public CmqQueueService(Supplier<Optional<Broker>> active, Limits limits) {
        this(active, limits, TenantDirectory::ofSingleShard);
    }

    /**
     * Creates the unrestricted view of one shard of a cluster that may have several.
     *
     * @param directory returns the cluster's directory of tenants, given the tenants of the active broker
     */
    public CmqQueueService(
            Supplier<Optional<Broker>> active, Limits limits, Function<Tenants, TenantDirectory> directory) {
        this(
                active,
                limits,
                directory,
                new ChangeSequencer(),
                Optional.empty(),
                TenantName.DEFAULT,
                RemoteQueues.NONE,
                true,
                Precondition.NONE);
    }

    private CmqQueueService(
            Supplier<Optional<Broker>> active,
            Limits limits,
            Function<Tenants, TenantDirectory> directory,
            ChangeSequencer changes,
            Optional<String> account,
            TenantName tenant,
            RemoteQueues remote,
            boolean isCmqRequest,
            Precondition precondition) {
        this.precondition = precondition;
        this.isCmqRequest = isCmqRequest;
        this.tenant = tenant;
        this.remote = remote;
        this.active = active;
        this.limits = limits;
        this.directory = directory;
        this.changes = changes;
        this.account = account;
    }

    /**
     * Returns the view of the given credential, in which operations that it lacks permission for fail with 4000/10461.
     */
    public CmqQueueService as(String secretId) {
        return as(secretId, Optional.empty());
    }

    /**
     * Returns the view of the given credential. An operator may request the view of a tenant other than its own. Throws
     * {@link io.quorummq.core.tenant.MisroutedException} if another shard owns the tenant.
     */
    public CmqQueueService as(String secretId, Optional<TenantName> asked) {
        var tenants = active.get().flatMap(Broker::tenants);
        var acting = tenants.map(all -> all.actingFor(secretId, asked)).orElse(TenantName.DEFAULT);
        tenants.ifPresent(all -> all.ownership().requireRoutedCorrectly(acting));
        return viewOf(secretId, acting);
    }

    private CmqQueueService viewOf(String secretId, TenantName acting) {
        return new CmqQueueService(
                active,
                limits,
                directory,
                changes,
                Optional.of(secretId),
                acting,
                RemoteQueues.NONE,
                isCmqRequest,
                precondition);
    }

    /**
     * Returns the same view for a request of the REST API, a command or the console. Its names must match exactly, its
     * batches may be larger, and {@code max-delivery-attempts} applies to its receives.
     */
    public CmqQueueService forNativeRequest() {
        return new CmqQueueService(
                active, limits.forNativeRequests(), directory, changes, account, tenant, remote, false, precondition);
    }

    public boolean isNativeRequest() {
        return !isCmqRequest;
    }

    /** Returns the same view for a request that changes or deletes a queue, topic or subscription only under a condition. */
    public CmqQueueService onlyIf(Precondition condition) {
        return new CmqQueueService(
                active, limits, directory, changes, account, tenant, remote, isCmqRequest, condition);
    }

    Precondition precondition() {
        return precondition;
    }

    QueueNameResolver names(Broker broker) {
        return new QueueNameResolver(broker, isCmqRequest);
    }

    /** Returns this shard's part of the tenant, or an empty result unless the tenant is on several shards. */
    public Optional<TenantPart> part() {
        return broker().tenants()
                .map(Tenants::ownership)
                .flatMap(ownership -> ownership
                        .find(tenant)
                        .filter(known -> !known.ranges().isEmpty())
                        .map(known -> new TenantPart(known, ownership.shard())));
    }

    /** Returns the same caller's view for one request, in which checks also cover the given queues of other shards. */
    public CmqQueueService with(RemoteQueues others) {
        return new CmqQueueService(
                active, limits, directory, changes, account, tenant, others, isCmqRequest, precondition);
    }

    /** Returns the queues of the tenant's other shards, as far as this view covers them. */
    public RemoteQueues remote() {
        return remote;
    }

    /**
     * Returns the view of the given credential for managing tenants, which is not bound to the shard of any tenant if
     * the credential belongs to the default tenant. The view must not be used for queues or topics.
     */
    public CmqQueueService asTenantManager(String secretId, Optional<TenantName> asked) {
        return active.get()
                .flatMap(Broker::tenants)
                .filter(all -> all.actingFor(secretId, Optional.empty()).isDefault())
                .map(all -> viewOf(secretId, all.actingFor(secretId, asked)))
                .orElseGet(() -> as(secretId, asked));
    }

    /**
     * Counts a request against the tenant's rate limit, or rejects it with 4480/10460. An operator's management
     * requests are never rejected, because they may be needed to raise a limit.
     */
    public void admit(TrafficClass traffic) {
        broker().tenants()
                .filter(tenants -> traffic != TrafficClass.DECIDE)
                .filter(tenants -> traffic != TrafficClass.OTHER || !isOperator(tenants))
                .ifPresent(tenants -> tenants.admit(tenant, traffic));
    }

    /** Returns the caller's account, which is empty for this process itself. */
    String account() {
        return account.orElse("");
    }

    /** Returns the tenant that owns these queues. */
    public TenantName tenant() {
        return tenant;
    }

    /** Returns whether {@link #tenantStatistics} covers all tenants. */
    public boolean seesAllTenants() {
        return broker().tenants().filter(this::seesAll).isPresent();
    }

    /** Returns the statistics of all tenants for an operator, and otherwise those of the caller's own tenant. */
    public CompletionStage<List<Tenants.TenantStatistics>> tenantStatistics() {
        return broker().tenants()
                .map(tenants -> seesAll(tenants) ? directory.apply(tenants).statistics() : ownStatistics(tenants))
                .orElseGet(() -> CompletableFuture.completedStage(List.of()));
    }

    /** Works like {@link #tenantStatistics}, but an operator's list does not fail because of an unavailable shard. */
    public CompletionStage<TenantDirectory.PartialStatistics> partialTenantStatistics() {
        return broker().tenants()
                .filter(this::seesAll)
                .map(tenants -> directory.apply(tenants).partialStatistics())
                .orElseGet(() ->
                        tenantStatistics().thenApply(own -> new TenantDirectory.PartialStatistics(own, List.of())));
    }

    /** Shard 0 executes this request for all credentials of the default tenant, even if it does not own that tenant. */
    private CompletionStage<List<Tenants.TenantStatistics>> ownStatistics(Tenants tenants) {
        return tenant.isDefault() || part().isPresent()
                ? directory.apply(tenants).statistics(tenant)
                : CompletableFuture.completedStage(tenants.statistics(tenant::equals));
    }

    /** Returns whether the cluster has several shards and the caller sees all tenants. */
    public boolean seesShards() {
        return broker().tenants()
                .filter(tenants -> directory.apply(tenants).shardCount() > 1 && seesAll(tenants))
                .isPresent();
    }

    /** Returns the number of the shard that has these queues, if the caller {@linkplain #seesShards may know it}. */
    public Optional<Integer> visibleShard() {
        return broker().tenants()
                .filter(tenants -> seesShards())
                .map(tenants -> tenants.ownership().shard());
    }

    /** Returns the interface for creating and deleting tenants. Fails as {@link #tenants} does. */
    public TenantDirectory tenantDirectory() {
        return directory.apply(tenants());
    }

    /** Returns the interface for managing tenants. Fails with 4000/10461 unless the caller is an operator. */
    public Tenants tenants() {
        return broker().tenants()
                .filter(this::isOperator)
                .orElseThrow(() -> CmqError.NO_PERMISSION.because(
                        "SecretId",
                        Accounts.idOf(account.orElse("")),
                        "a credential of the default tenant that has the manage permission"));
    }

    private boolean seesAll(Tenants tenants) {
        return account.map(tenants::seesAllTenants).orElse(true);
    }

    private boolean isOperator(Tenants tenants) {
        return account.map(tenants::isOperator).orElse(true);
    }

    /** Returns the same caller's view of the topics. Fails with 6000/10050 while no broker is active on this node. */
    public CmqTopicService topics() {
        var broker = broker();
        return new CmqTopicService(broker.topics(), limits, broker.level(), new TopicCaller() {
            @Override
            public String id() {
                return account.orElse("");
            }

            @Override
            public TenantName tenant() {
                return tenant;
            }

            @Override
            public boolean ignoresCase() {
                return isCmqRequest;
            }

            @Override
            public Precondition precondition() {
                return precondition;
            }

            @Override
            public ListCache lists() {
                return CmqQueueService.this.lists(false);
            }

            @Override
            public QueueName target(QueueName name) {
                var own = name.withTenant(tenant);
                var queue = remote.isRemote(own)
                        ? remote.get(own).name()
                        : names(broker).getForMessages(own).name();
                QueueReferences.requireTarget(broker, queue, "queueName");
                require(broker, Permission.SEND, queue);
                return queue;
            }

            @Override
            public <T> CompletionStage<T> runSequentially(Supplier<CompletionStage<T>> change) {
                return changes.run(broker, change);
            }
        });
    }

    /** Searches the message trace of a queue. */
    public CompletionStage<TracePage> trace(QueueName name, TraceQuery query) {
        var broker = broker();
        var queue = names(broker).get(own(name));
        require(broker, Permission.TRACE, queue.name());
        var destination = broker.findQualified(queue.name())
                .map(QualifiedQueue::destination)
                .orElseGet(queue.name()::address);
        return trace(TraceDestination.queue(destination), queue.created(), query);
    }

    /** Searches the message trace of a topic. */
    public CompletionStage<TracePage> trace(TopicName name, TraceQuery query) {
        var topic = topics().getToTrace(name);
        return trace(TraceDestination.topic(topic.name().address()), topic.created(), query);
    }

    /**
     * Searches the events that cannot be those of a deleted tenant. Traces outlive their queues, and the address may
     * have belonged to an earlier tenant of the same name, or to the tenant that the first word of a dotted name
     * spells.
     */
    private CompletionStage<TracePage> trace(TraceDestination destination, Instant created, TraceQuery query) {
        var broker = broker();
        var ownedSince = TenantName.namedBy(destination.name()).equals(tenant)
                ? broker.tenants()
                        .map(tenants -> tenants.get(tenant).createdMillis())
                        .orElse(0L)
                : created.toEpochMilli();
        return broker.traces().find(destination, query.notBefore(ownedSince));
    }

    /** Returns the queues and topics, with any name, that the caller may see. */
    public Inventory inventory() {
        var own = broker().inventory(account.orElse(""), tenant);
        var named = tenant.isDefault() ? own : new TenantInventory(own, tenant);
        return limits.strictNames() ? new StrictNamesInventory(named) : named;
    }

    /** Returns the management operations for the queues and topics that the caller may use. */
    public QueueManagement management() {
        var own = broker().management(account.orElse(""), tenant);
        return tenant.isDefault() ? own : new TenantManagement(own, tenant);
    }

    /** Starts a move, whose target queues may be on other shards. */
    public MessageMove move(MessageMove.Request request) {
        return management().move(request, remote);
    }

    /** Returns the dead-letter policies and subscriptions that deliver to the tenant's queues. */
    public QueueReferences references() {
        return new QueueReferences(broker(), this);
    }

    /** Deletes a queue of any kind by its exact name. The rules of {@link #delete} apply to a regular queue. */
    public CompletionStage<Void> remove(String name) {
        var known = findRegular(name);
        return known.isPresent()
                ? deleteQueue(known.get().name())
                : management().remove(name, precondition);
    }

    /** Deletes a topic of any kind by its exact name. Fails with 4000/10540 while it has subscriptions. */
    public CompletionStage<Void> removeTopic(String name) {
        var broker = broker();
        return changes.run(broker, () -> {
            var address = management().removableTopic(name);
            precondition.check(Optional.of(name)
                    .filter(NameRules::isValid)
                    .flatMap(valid -> broker.topics().findExact(new TopicName(tenant, valid)))
                    .map(Topic::revision));
            return broker.topics().deleteTopic(address);
        });
    }

    /** Deletes every message of a queue of any kind by its exact name, and completes with the number that it held. */
    public CompletionStage<Long> purge(String name) {
        findRegular(name).ifPresent(queue -> {
            require(broker(), Permission.RECEIVE, queue.name());
            references().discardWaitingMessages(queue.name());
        });
        return management().purge(name);
    }

    /** Sets the acknowledgement timeout of a durable queue of any kind by its exact name. Zero removes it. */
    public CompletionStage<Void> setAckTimeout(String name, long seconds) {
        var change = AttributeChanges.none().with(QueueAttribute.ACK_TIMEOUT, seconds);
        var known = findRegular(name);
        return known.isPresent()
                ? new CmqQueue(broker(), known.get(), this).set(change).thenAccept(changed -> {})
                : management().setAckTimeout(name, Duration.ofSeconds(seconds), precondition);
    }

    /** Returns whether this shard has a {@link QualifiedQueue} with exactly this valid name. */
    public boolean isQualified(String name) {
        return broker().findQualified(new QueueName(tenant, name)).isPresent();
    }

    /** Returns whether sends and receives already use this name for a queue of this shard whose name differs in case. */
    public boolean isAlias(String name) {
        return isCmqRequest && QueueName.isValid(name) && broker().isAlias(new QueueName(tenant, name));
    }

    private Optional<QueueRecord> findRegular(String exactName) {
        return Optional.of(exactName)
                .filter(QueueName::isValid)
                .map(valid -> new QueueName(tenant, valid))
                .flatMap(broker()::find)
                .filter(queue -> queue.name().value().equals(exactName));
    }

    public FeatureLevel level() {
        return broker().level();
    }

    /** Returns the limits that apply to all queues. */
    public Limits limits() {
        return limits;
    }

    /**
     * Creates a queue. Fails if the name exists or belongs to something else (4460/10210), if it is not allowed for a
     * new queue (4000/10020), if there would be too many governed queues (4450/10220), or if {@link AttributeChanges}
     * or the dead-letter rules reject the attributes.
     */
    public CompletionStage<CmqQueue> create(QueueName given, AttributeChanges changes) {
        var name = given.withTenant(tenant);
        NameRules.requireCreatable(name.value(), limits.strictNames(), CmqError.QUEUE_NAME_FORMAT, "queueName");
        var broker = broker();
        require(broker, Permission.CREATE, name);
        return this.changes.run(broker, () -> {
            names(broker).requireFree(name);
            // A subscription lives with its topic, whichever shard owns its name.
            remote.quickDestinationOf(name.value()).ifPresent(taken -> {
                throw CmqError.QUEUE_EXISTS.because(
                        "queueName", name, "a different name, because " + taken + " already exists");
            });
            requireCapacity(broker);
            var attributes = withTarget(broker, name, changes.applyTo(QueueAttributes.defaults(limits), limits));
            return broker.create(name, attributes).thenApply(created -> new CmqQueue(broker, created, this));
        });
    }

    /** Counts the queues only if the limit may have been reached, so that creating many queues takes linear time. */
    private void requireCapacity(Broker broker) {
        if (broker.queueCountBound() < limits.queues()) {
            return;
        }
        var governed = broker.queuesOf(tenant).filter(QueueRecord::governed).count();
        if (governed >= limits.queues()) {
            throw CmqError.TOO_MANY_QUEUES.because("queues", governed, "at most " + limits.queues());
        }
    }

    /**
     * Returns the queue with this name for sending or receiving. Fails with 4440/10100 if there is
     * none, and with 4460/10210 if the name belongs to something else.
     */
    public CmqQueue get(QueueName name) {
        var broker = broker();
        return new CmqQueue(broker, names(broker).getForMessages(own(name)), this);
    }

    /** Works like {@link #get}, but also finds the temporary queue on which a JMS or AMQP client awaits a reply. */
    public CmqQueue getToSend(QueueName name) {
        var broker = broker();
        var own = own(name);
        return names(broker)
                .findForMessages(own)
                .or(() -> limits.strictNames() ? Optional.empty() : broker.findTemporary(own))
                .map(queue -> new CmqQueue(broker, queue, this))
                .orElseGet(() -> get(name));
    }

    /** Returns the name within the caller's tenant. Fails with 4000/10020 for an extended name if names are strict. */
    private QueueName own(QueueName name) {
        requireAllowed(name, CmqError.QUEUE_NAME_FORMAT, "queueName");
        return name.withTenant(tenant);
    }

    /** Fails with the given error for an extended name if names are strict. */
    private void requireAllowed(QueueName name, CmqError error, String parameter) {
        NameRules.requireAllowed(name.value(), limits.strictNames(), error, parameter);
    }

    /**
     * Returns the queue with this name for reading its attributes. Fails in the same cases as
     * {@link #get}.
     */
    public CmqQueue getToShow(QueueName name) {
        var broker = broker();
        var queue = names(broker).get(own(name));
        require(broker, Permission.SEE, queue.name());
        return new CmqQueue(broker, queue, this).withAckTimeout();
    }

    /** Works like {@link #getToShow}, but returns only the exact name, and also finds a queue on another shard. */
    public QueueName nameToShow(QueueName name) {
        if (!remote.isRemote(own(name))) {
            return getToShow(name).queue().name();
        }
        var exact = remote.get(own(name)).name();
        require(broker(), Permission.SEE, exact);
        return exact;
    }

    /**
     * The queue of this name, to change or clear it. Fails as {@link #get} does, and with 4460/10210 for another letter case, unless
     * the queue {@linkplain Broker#isCaseInsensitive is case-insensitive}.
     */
    public CmqQueue getExact(QueueName name) {
        var broker = broker();
        return new CmqQueue(broker, names(broker).unambiguous(own(name)), this);
    }

    /**
     * Deletes the queue of this name and all it holds; refuses as {@link #getExact} does, with 4440/10100 only when an earlier
     * deletion is durable, and with 4000/10750 while it is the dead-letter queue of another,
     * or of a subscription.
     */
    public CompletionStage<Void> delete(QueueName name) {
        return deleteQueue(own(name));
    }

    private CompletionStage<Void> deleteQueue(QueueName name) {
        var broker = broker();
        return change(broker, name, queue -> {
            require(broker, Permission.DELETE, queue.name());
            precondition.check(new CmqQueue(broker, queue, this).revision());
            new QueueReferences(broker, this).prepareDeletion(queue.name());
            return broker.delete(queue);
        });
    }

    /**
     * Returns one page of the {@linkplain #visibleQueues(boolean) visible queues} whose names contain the search word.
     */
    public Page<QueueRecord> list(Page.Query query, boolean allNames) {
        var broker = broker();
        return query.of(
                        lists(false).within(List.of("queues", allNames)),
                        () -> visibleQueues(allNames),
                        queue -> queue.name().value())
                .map(listed -> broker.find(listed.name())
                        .filter(queue -> queue.id().equals(listed.id()))
                        .orElse(listed));
    }

    /** Returns this caller's view of {@link Broker#lists}. */
    public ListCache lists(boolean includeTemporary) {
        return broker().lists(account(), includeTemporary).within(List.of(tenant, limits.strictNames()));
    }

    /**
     * Returns the queues that the caller may use, ordered by name. Those with extended names are included only on
     * request, and never if names are strict.
     */
    public List<QueueRecord> visibleQueues(boolean allNames) {
        var broker = broker();
        var withExtended = allNames && !limits.strictNames();
        return broker.queuesOf(tenant)
                .filter(queue -> (withExtended || queue.name().isCmqName()) && maySee(broker, queue.name()))
                .sorted(Comparator.comparing(queue -> queue.name().value(), String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    /**
     * Returns the queues that use the given queue as their dead-letter queue. Fails with 4440/10100 if it does not
     * exist.
     */
    public Page<QueueReference> deadLetterSources(QueueName target, Page.Query query) {
        var broker = broker();
        requireAllowed(target, CmqError.QUEUE_NAME_FORMAT, "deadLetterQueueName");
        var queue = names(broker).get(target.withTenant(tenant));
        require(broker, Permission.SEE, queue.name());
        var sources = new QueueReferences(broker, this).visibleDeadLetterSources(Set.of(queue.name()));
        return query.of(sources, QueueReference::referrer);
    }

    boolean maySee(Broker broker, QueueName queue) {
        return account.flatMap(secretId -> broker.missingPermission(secretId, Permission.SEE, queue))
                .isEmpty();
    }

    /** Fails with 4000/10461 if the caller lacks the permission on the queue. */
    void require(Broker broker, Permission permission, QueueName queue) {
        var lacking = account.flatMap(secretId -> broker.missingPermission(secretId, permission, queue));
        if (lacking.isPresent()) {
            throw CmqError.NO_PERMISSION.because(
                    "queueName", queue, "queues on which a role of this SecretId has the permission " + lacking.get());
        }
    }

    /**
     * Validates the attributes with {@link DeadLetterRules}. The caller also needs the permission to send to the
     * dead-letter queue, because dead letters count as messages that the caller sends.
     */
    QueueAttributes withTarget(Broker broker, QueueName source, QueueAttributes attributes) {
        attributes
                .deadLetterQueue()
                .ifPresent(target -> requireAllowed(target, CmqError.DEAD_LETTER_QUEUE_NOT_FOUND, "deadLetterQueue"));
        var references = new QueueReferences(broker, this);
        var checked = DeadLetterRules.checked(
                source, attributes, names(broker), references, remote, limits.deadLetterSources());
        checked.deadLetterQueue().ifPresent(target -> require(broker, Permission.SEND, target));
        return checked;
    }

    /** Returns the ID of a queue, or its name if the queue does not exist. */
    public String idOf(QueueName name) {
        if (remote.isRemote(name)) {
            return remote.idsOf(List.of(name)).getOrDefault(name, name.value());
        }
        return broker().find(name)
                .filter(queue -> queue.name().equals(name))
                .map(QueueRecord::id)
                .orElse(name.value());
    }

    /** Runs a change of one queue after all earlier changes, against the queue's state at that time. */
    <T> CompletionStage<T> change(Broker broker, QueueName name, Function<QueueRecord, CompletionStage<T>> change) {
        return changes.run(broker, () -> change.apply(names(broker).unambiguous(name.withTenant(tenant))));
    }

    <T> CompletionStage<T> runSequentially(Broker broker, Supplier<CompletionStage<T>> change) {
        return changes.run(broker, change);
    }

    private Broker broker() {
        return active.get().orElseThrow(() -> CmqError.INTERNAL_ERROR.naming("no broker is active on this node"));
    }

    /**
     * Runs changes sequentially. A broker that never responds blocks only its own changes, not those of a later broker.
     */
    private static final class ChangeSequencer {
        private Optional<Broker> of = Optional.empty();
        private CompletionStage<?> last = CompletableFuture.completedStage(null);

        @SuppressWarnings("ReferenceEquality")
        synchronized <T> CompletionStage<T> run(Broker broker, Supplier<CompletionStage<T>> change) {
            if (of.isEmpty() || of.get() != broker) {
                of = Optional.of(broker);
                last = CompletableFuture.completedStage(null);
            }
            CompletionStage<T> result = last.handle((done, failure) -> true).thenCompose(ignored -> change.get());
            last = result;
            return result;
        }
    }
}
