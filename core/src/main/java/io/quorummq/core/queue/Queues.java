/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.Page;
import io.quorummq.core.Permission;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Management;
import io.quorummq.core.management.TenantInventory;
import io.quorummq.core.management.TenantManagement;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.Traffic;
import io.quorummq.core.topic.Account;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.Target;
import io.quorummq.core.topic.TopicBroker;
import io.quorummq.core.topic.TopicName;
import io.quorummq.core.topic.Topics;
import io.quorummq.core.trace.Destination;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * All CMQ queues of the account, and the rules that bind more than one of them.
 *
 * <p>Every method refuses by throwing {@link io.quorummq.core.CmqException} or by a stage that fails with one; with
 * 6000/10050 while no broker is active on this node. No method blocks. What changes queues happens one after the other,
 * in the order of the calls, so that two callers cannot both pass a rule that has room for one.
 */
public final class Queues {
    private final Supplier<Optional<Broker>> active;
    private final Limits limits;
    private final InTurn changes;
    private final Optional<String> account;
    private final TenantName tenant;

    /**
     * The queues as this process itself may use them.
     *
     * @param active the broker that is active on this node, if any; asked at every call
     */
    public Queues(Supplier<Optional<Broker>> active, Limits limits) {
        this(active, limits, new InTurn(), Optional.empty(), TenantName.DEFAULT);
    }

    private Queues(
            Supplier<Optional<Broker>> active,
            Limits limits,
            InTurn changes,
            Optional<String> account,
            TenantName tenant) {
        this.tenant = tenant;
        this.active = active;
        this.limits = limits;
        this.changes = changes;
        this.account = account;
    }

    /** The same as the credential of this id may use them: what it may not do is refused with 4000/10461. */
    public Queues as(String secretId) {
        return as(secretId, Optional.empty());
    }

    /** As above; an operator may ask for those of another tenant than its own. */
    public Queues as(String secretId, Optional<TenantName> asked) {
        var acting = active.get()
                .flatMap(Broker::tenants)
                .map(tenants -> tenants.actingFor(secretId, asked))
                .orElse(TenantName.DEFAULT);
        return new Queues(active, limits, changes, Optional.of(secretId), acting);
    }

    /** Counts a request of the caller, or refuses it with 4480/10460. An operator's own work is never refused: it may be to lift a limit. */
    public void admit(Traffic traffic) {
        broker().tenants()
                .filter(tenants -> traffic != Traffic.DECIDE)
                .filter(tenants -> traffic != Traffic.OTHER || !isOperator(tenants))
                .ifPresent(tenants -> tenants.admit(tenant, traffic));
    }

    /** Whose queues these are. */
    public TenantName tenant() {
        return tenant;
    }

    /** All tenants for an operator, else the caller's own. */
    public List<Tenants.Figures> tenantFigures() {
        return broker().tenants()
                .map(tenants -> tenants.figures(isOperator(tenants) ? any -> true : tenant::equals))
                .orElse(List.of());
    }

    /** To change them; refuses with 4000/10461 all but operators. */
    public Tenants tenants() {
        return broker().tenants()
                .filter(this::isOperator)
                .orElseThrow(() -> CmqError.NO_PERMISSION.because(
                        "SecretId",
                        account.orElse(""),
                        "a credential of the default tenant that has the manage permission"));
    }

    private boolean isOperator(Tenants tenants) {
        return account.map(tenants::isOperator).orElse(true);
    }

    /** Those of this tenant. */
    List<QueueRecord> all(Broker broker) {
        return broker.queues().stream()
                .filter(queue -> queue.name().tenant().equals(tenant))
                .toList();
    }

    /** The topics beside these queues, as the same caller may use them; with 6000/10050 while no broker is active on this node. */
    public Topics topics() {
        var broker = broker();
        return new Topics(broker.topics(), limits, broker.level(), new Account() {
            @Override
            public String id() {
                return account.orElse("");
            }

            @Override
            public TenantName tenant() {
                return tenant;
            }

            @Override
            public QueueName target(QueueName name) {
                var queue = QueueNames.meant(broker, name.in(tenant)).name();
                require(broker, Permission.SEND, queue);
                return queue;
            }

            @Override
            public <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> change) {
                return changes.run(broker, change);
            }
        });
    }

    /** What became of the messages of a queue, for who may receive them. */
    public CompletionStage<TracePage> trace(QueueName name, TraceQuery query) {
        var broker = broker();
        var queue = QueueNames.forgiving(broker, name.in(tenant));
        require(broker, Permission.RECEIVE, queue.name());
        return broker.traces().find(Destination.queue(queue.name().address()), own(query));
    }

    /** The same of a topic. */
    public CompletionStage<TracePage> trace(TopicName name, TraceQuery query) {
        return broker().traces()
                .find(Destination.topic(topics().getToReceive(name).name().address()), own(query));
    }

    /** Traces outlive their queues, and so a deleted tenant of the same name. */
    private TraceQuery own(TraceQuery query) {
        return broker().tenants()
                .map(tenants -> query.notBefore(tenants.get(tenant).createdMillis()))
                .orElse(query);
    }

    /** The queues and topics of every name, as the same caller may see them. */
    public Inventory inventory() {
        var own = broker().inventory(account.orElse(""), tenant);
        return tenant.isDefault() ? own : new TenantInventory(own, tenant);
    }

    /** The same, to work on them. */
    public Management management() {
        var own = broker().management(account.orElse(""), tenant);
        return tenant.isDefault() ? own : new TenantManagement(own, tenant);
    }

    /** Deletes a queue of any name; one that CMQ knows as {@link #delete} does. */
    public CompletionStage<Void> remove(String name) {
        var known = Optional.of(name)
                .filter(QueueName::isValid)
                .map(valid -> new QueueName(tenant, valid))
                .flatMap(broker()::find)
                .filter(queue -> queue.name().value().equals(name));
        return known.isPresent() ? delete(known.get().name()) : management().remove(name);
    }

    /** The bounds that hold for all queues. */
    public Limits limits() {
        return limits;
    }

    /**
     * Creates a queue. Refuses a name that exists in any case or that something else has (4460/10210), a name with an underscore when names are
     * strict (4000/10020), one governed queue too many (4450/10220), and what {@link AttributeChanges} and the dead-letter rules
     * refuse.
     */
    public CompletionStage<CmqQueue> create(QueueName given, AttributeChanges changes) {
        var name = given.in(tenant);
        if (limits.strictNames() && name.value().indexOf('_') >= 0) {
            throw CmqError.QUEUE_NAME_FORMAT.because("queueName", name, "letters, digits and hyphens");
        }
        var broker = broker();
        require(broker, Permission.CREATE, name);
        return this.changes.run(broker, () -> {
            QueueNames.requireFree(broker, name);
            var queues = all(broker);
            var governed = queues.stream().filter(QueueRecord::governed).count();
            if (governed >= limits.queues()) {
                throw CmqError.TOO_MANY_QUEUES.because("queues", governed, "at most " + limits.queues());
            }
            var attributes = withTarget(broker, name, changes.applyTo(QueueAttributes.DEFAULT, limits), queues);
            return broker.create(name, attributes).thenApply(created -> new CmqQueue(broker, created, this));
        });
    }

    /**
     * The queue of this name, which may differ in case, to send to it or receive from it; refuses with 4440/10100 when there is none,
     * and with 4460/10210 when something else has the name.
     */
    public CmqQueue get(QueueName name) {
        var broker = broker();
        return new CmqQueue(broker, QueueNames.meant(broker, name.in(tenant)), this);
    }

    /** The queue of this name, which may differ in case, to look at it; refuses as {@link #get} does. */
    public CmqQueue getToShow(QueueName name) {
        var broker = broker();
        var queue = QueueNames.forgiving(broker, name.in(tenant));
        require(broker, Permission.SEE, queue.name());
        return new CmqQueue(broker, queue, this);
    }

    /**
     * The queue of this name, to change or clear it. Fails as {@link #get} does, and with 4460/10210 for another letter case, unless
     * the queue {@linkplain Broker#isCaseInsensitive is case-insensitive}.
     */
    public CmqQueue getExact(QueueName name) {
        var broker = broker();
        return new CmqQueue(broker, QueueNames.unambiguous(broker, name.in(tenant)), this);
    }

    /**
     * Deletes the queue of this name and all it holds; refuses as {@link #getExact} does, with 4440/10100 only when an earlier
     * deletion is durable, and with 4000/10750 while it is the dead-letter queue of another,
     * or of a subscription.
     */
    public CompletionStage<Void> delete(QueueName name) {
        var broker = broker();
        return change(broker, name, (queue, all) -> {
            require(broker, Permission.DELETE, queue.name());
            var sources = DeadLetterRules.sourcesOf(queue.name(), all);
            if (!sources.isEmpty()) {
                throw CmqError.DEAD_LETTER_TARGET_IN_USE.because(
                        "queueName",
                        queue.name(),
                        "a queue that is not a dead-letter queue; this one receives the dead letters" + " of "
                                + sources.get(0).name());
            }
            pushingTo(broker.topics(), queue.name()).ifPresent(subscription -> {
                throw CmqError.DEAD_LETTER_TARGET_IN_USE.because(
                        "queueName",
                        queue.name(),
                        "a queue that is not a dead-letter queue; this one receives the dead letters"
                                + " of subscription " + subscription.name() + " to topic " + subscription.topic());
            });
            return broker.delete(queue);
        });
    }

    /** A subscription that sends its dead letters to this queue. */
    private static Optional<Subscription> pushingTo(TopicBroker topics, QueueName queue) {
        return topics.topics().stream()
                .flatMap(topic -> topics.subscriptions(topic).stream())
                .filter(subscription -> subscription.target() instanceof Target.OfHttp http
                        && http.deadLetterQueue().filter(queue::equals).isPresent())
                .findFirst();
    }

    /** The queues that the caller may use whose name holds the search word, a page of them, ordered by name. */
    public Page<QueueRecord> list(Page.Query query) {
        return page(query, seen());
    }

    /** All that the caller may use, ordered by name. */
    public List<QueueRecord> seen() {
        var broker = broker();
        return seen(broker, all(broker));
    }

    /** The queues that send their dead letters to this one; refuses with 4440/10100 when it does not exist. */
    public Page<QueueRecord> deadLetterSources(QueueName target, Page.Query query) {
        var broker = broker();
        var queue = QueueNames.forgiving(broker, target.in(tenant));
        require(broker, Permission.SEE, queue.name());
        return page(query, seen(broker, DeadLetterRules.sourcesOf(queue.name(), all(broker))));
    }

    private static Page<QueueRecord> page(Page.Query query, List<QueueRecord> all) {
        return query.of(all, queue -> queue.name().value());
    }

    private List<QueueRecord> seen(Broker broker, List<QueueRecord> all) {
        return account.isEmpty()
                ? all
                : all.stream()
                        .filter(queue -> broker.lacking(account.get(), Permission.SEE, queue.name())
                                .isEmpty())
                        .toList();
    }

    /** Refuses with 4000/10461 what the caller may not do. */
    void require(Broker broker, Permission permission, QueueName queue) {
        var lacking = account.flatMap(secretId -> broker.lacking(secretId, permission, queue));
        if (lacking.isPresent()) {
            throw CmqError.NO_PERMISSION.because(
                    "queueName", queue, "queues on which a role of this SecretId has the permission " + lacking.get());
        }
    }

    /** These attributes as {@link DeadLetterRules} let them pass. Dead letters are messages that the caller sends to their queue. */
    QueueAttributes withTarget(Broker broker, QueueName source, QueueAttributes attributes, List<QueueRecord> all) {
        var checked = DeadLetterRules.checked(source, attributes, all, limits);
        checked.deadLetterPolicy().ifPresent(policy -> require(broker, Permission.SEND, policy.target()));
        return checked;
    }

    /** The id of a queue, or its name when there is none (any more). */
    public String idOf(QueueName name) {
        return broker().find(name)
                .filter(queue -> queue.name().equals(name))
                .map(QueueRecord::id)
                .orElse(name.value());
    }

    /** Runs a change of one queue after all earlier changes, on the queue as it is by then. */
    <T> CompletionStage<T> change(Broker broker, QueueName name, Change<T> change) {
        return changes.run(broker, () -> change.apply(QueueNames.unambiguous(broker, name.in(tenant)), all(broker)));
    }

    private Broker broker() {
        return active.get().orElseThrow(() -> CmqError.INTERNAL_ERROR.naming("no broker is active on this node"));
    }

    /** A change of one queue, decided with all queues in view. */
    interface Change<T> {
        CompletionStage<T> apply(QueueRecord queue, List<QueueRecord> all);
    }

    /** Runs changes one after the other; a broker that never answers holds up its own changes only. */
    private static final class InTurn {
        private Optional<Broker> of = Optional.empty();
        private CompletionStage<?> last = CompletableFuture.completedStage(null);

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
