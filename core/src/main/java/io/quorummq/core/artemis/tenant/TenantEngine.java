/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.limit.QueueLimit;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;

/** Manages the tenants while this node is the leader, and rejects operations that exceed a tenant's limits. */
public final class TenantEngine implements EnginePart, ActiveMQServerAddressPlugin {
    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final HiddenMessageTotals hidden;
    private final TenantRecords records;
    private final TenantResourceTracker census;
    private final TenantAdmissions admissions;
    private final QueueLimit queueLimit;
    private final DeferredQueues deferred;
    private final Map<TenantName, TenantUsage> usages = new ConcurrentHashMap<>();
    private volatile boolean isRead;
    private Map<TenantName, Long> currentTenants = Map.of();

    public TenantEngine(
            ActiveMQServer server,
            TenantResolver owners,
            HiddenMessageTotals hidden,
            QueueLimit queueLimit,
            DeferredQueues deferred,
            UnreadableItems unreadable) {
        this.deferred = deferred;
        this.queueLimit = queueLimit;
        this.server = server;
        this.owners = owners;
        this.hidden = hidden;
        this.records = new TenantRecords(server::getStorageManager, unreadable);
        this.census = new TenantResourceTracker(server, owners);
        this.admissions = new TenantAdmissions(server, owners);
        put(new Tenant(TenantName.DEFAULT, Map.of()));
    }

    /**
     * Returns the plugins, with the resource tracker first because it needs to resolve the owner of a removed address.
     */
    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(census, admissions, this);
    }

    /** Sets the creation times of the tenants whose predecessors this shard must not serve. */
    public void currentTenants(Map<TenantName, Long> createdMillis) {
        currentTenants = Map.copyOf(createdMillis);
    }

    /** Reads the stored tenants. Must run before the first queue is created, because each queue looks up its tenant. */
    private void read() {
        if (!isRead) {
            isRead = true;
            records.load(stored -> stored.shards().contains(owners.shard())
                            && stored.createdMillis() < currentTenants.getOrDefault(stored.name(), 0L))
                    .forEach(this::put);
        }
    }

    private void put(Tenant tenant) {
        usages.computeIfAbsent(tenant.name(), name -> new TenantUsage(tenant, hidden, deferred))
                .change(tenant);
        owners.add(tenant);
    }

    @Override
    public void load() {
        read();
        census.recount();
        usages.keySet().forEach(this::applyStage);
        restoreAddressSettings();
    }

    @Override
    public void restoreAddressSettings() {
        deadLetterQueues().forEach(queues -> queues.configureFor(queues.match()));
        owners.claims().forEach((address, tenant) -> new TenantDeadLetterQueues(server, tenant).configureFor(address));
    }

    /**
     * Creates missing dead-letter queues. The previous leader may have stopped after storing a tenant but before
     * creating its queues.
     */
    @Override
    public void start() {
        try {
            for (var queues : deadLetterQueues()) {
                if (!admissions.isClosed(queues.tenant())) {
                    queues.create(owners);
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to create the dead-letter queues of the tenants; the broker cannot start on this node", e);
        }
    }

    private List<TenantDeadLetterQueues> deadLetterQueues() {
        return usages.keySet().stream()
                .filter(name -> !name.isDefault())
                .map(name -> new TenantDeadLetterQueues(server, name))
                .toList();
    }

    public TenantResolver owners() {
        return owners;
    }

    public TenantAdmissions admissions() {
        return admissions;
    }

    Map<TenantName, TenantUsage> usages() {
        return usages;
    }

    /** Returns this shard's record of a tenant. The records remain readable after the engine has stopped. */
    public Optional<Tenant> find(TenantName name) {
        return Optional.ofNullable(usages.get(name)).map(TenantUsage::tenant);
    }

    /** Returns the tenant's usage, or fails with error 4000/10110 if the tenant does not exist. */
    public TenantUsage of(TenantName name) {
        var usage = usages.get(name);
        if (usage == null) {
            throw CmqError.PARAMETERS_ERROR
                    .because("tenant", name, "a tenant that 'quorummq tenant list' shows")
                    .withKind(ErrorKind.TENANT_NOT_FOUND);
        }
        return usage;
    }

    /** Returns the usage of the tenant that owns the address. */
    public TenantUsage at(SimpleString address) {
        read();
        return of(owners.of(address.toString()));
    }

    /** Rejects every use and change of a tenant whose record is unreadable. */
    void requireReadable(TenantName name) {
        if (owners.isDisabled(name)) {
            of(name).tenant().requireReadable();
        }
    }

    /** Replaces the tenant's record if it is unreadable. */
    void repair(Tenant tenant) throws Exception {
        if (owners.isDisabled(tenant.name())) {
            records.repair(tenant);
        }
    }

    void store(Tenant tenant) throws Exception {
        requireReadable(tenant.name());
        records.store(tenant);
        put(tenant);
    }

    /** Returns the stage of this shard's part of a tenant. A record that a split has left behind has none. */
    DeletionStage stageOf(TenantName name) {
        return find(name)
                .filter(tenant -> !owners.isForeign(name))
                .map(records::stageOf)
                .orElse(DeletionStage.NONE);
    }

    void storeStage(TenantName name, DeletionStage stage) throws Exception {
        records.store(of(name).tenant(), stage);
    }

    /** Closes or opens the tenant according to its stored stage. */
    void applyStage(TenantName name) {
        if (stageOf(name).isClosed()) {
            admissions.close(name);
        } else {
            admissions.open(name);
        }
    }

    /** Changes the owner in a tenant's record, and returns when the change is durable. */
    void assign(TenantName name, int shard) throws Exception {
        var tenant = of(name).tenant();
        if (tenant.shard() != shard) {
            store(tenant.onShard(shard));
        }
    }

    void remove(TenantName name) throws Exception {
        records.delete(name);
        forget(name);
    }

    /** Removes a tenant from a data shard, which remembers that it must not adopt the tenant again. */
    void drop(Tenant tenant) throws Exception {
        records.drop(tenant);
        forget(tenant.name());
    }

    boolean wasDropped(Tenant tenant) {
        return records.wasDropped(tenant);
    }

    private void forget(TenantName name) {
        owners.remove(name);
        var usage = usages.remove(name);
        if (usage != null) {
            usage.delete();
        }
        census.forget(name);
        admissions.open(name);
    }

    /** Rejects a new queue or subscription if it, or its topic, would exceed a limit of its tenant or of the broker. */
    public void requireCapacity(QueueConfiguration queue) {
        var usage = at(queue.getAddress());
        if (server.locateQueue(queue.getName()) != null) {
            return;
        }
        requireOpen(usage.name());
        var routing = Objects.requireNonNullElseGet(
                queue.getRoutingType(),
                () -> server.getAddressSettingsRepository()
                        .getMatch(queue.getAddress().toString())
                        .getDefaultQueueRoutingType());
        if (routing == RoutingType.MULTICAST) {
            requireTopicCapacity(queue.getAddress());
            requireSubscriptionCapacity(queue.getAddress());
        } else {
            usage.require(Quota.QUEUES, () -> resourcesOf(usage.name()).queues() + 1);
            queueLimit.requireCapacityAt(queue.getAddress(), CmqError.TOO_MANY_QUEUES);
        }
    }

    public void requireTopicCapacity(SimpleString address) {
        var known = server.getAddressInfo(address);
        if (known == null || !known.getRoutingTypes().contains(RoutingType.MULTICAST)) {
            var usage = at(address);
            requireOpen(usage.name());
            usage.require(Quota.TOPICS, () -> resourcesOf(usage.name()).topics() + 1);
            queueLimit.requireCapacityForTopic(address);
        }
    }

    /** Gives HTTP callers an error of their API, before {@link TenantAdmissions} would reject the creation. */
    private void requireOpen(TenantName name) {
        if (admissions.isClosed(name)) {
            throw CmqError.INTERNAL_ERROR
                    .explained("tenant " + name + " is being deleted")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
    }

    public void requireSubscriptionCapacity(SimpleString topic) {
        var usage = at(topic);
        usage.require(Quota.SUBSCRIPTIONS, () -> resourcesOf(usage.name()).subscriptions() + 1);
        queueLimit.requireCapacityAt(topic, CmqError.TOO_MANY_SUBSCRIPTIONS);
    }

    /** Records a queue update. This must be called explicitly, because Artemis has no plugin callback for it. */
    public void afterUpdateQueue(Queue queue) {
        census.afterUpdateQueue(queue);
    }

    /** Loads all queues. A caller that lists them under the post office's monitor would block every send meanwhile. */
    void loadAllQueues() {
        deferred.loadForListing();
    }

    TenantResources resourcesOf(TenantName name) {
        loadAllQueues();
        return loadedResourcesOf(name);
    }

    /** Works like {@link #resourcesOf}, but the number of queues may omit idle ones that are not loaded yet. */
    TenantResources loadedResourcesOf(TenantName name) {
        return census.of(name);
    }

    /**
     * Assigns a generated address that does not exist yet to the tenant, until the address is removed. Returns whether
     * it was assigned.
     */
    public boolean claim(SimpleString address, TenantName tenant) {
        var name = address.toString();
        var isClaimed = !tenant.isDefault()
                && TenantResolver.isGeneratedName(name)
                && server.getAddressInfo(address) == null
                && owners.claim(name, tenant);
        if (isClaimed) {
            new TenantDeadLetterQueues(server, tenant).configureFor(name);
        }
        return isClaimed;
    }

    /** Releases the claim on an address, unless the address exists. */
    public void release(SimpleString address) {
        if (server.getAddressInfo(address) == null && owners.release(address.toString())) {
            server.getAddressSettingsRepository().removeMatch(address.toString());
        }
    }

    @Override
    public void afterRemoveAddress(SimpleString address, AddressInfo removed) {
        release(address);
    }
}
