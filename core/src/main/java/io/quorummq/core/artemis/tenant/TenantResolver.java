/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * Resolves the tenant that owns an address. This is the tenant named by the first word of the address if that tenant
 * exists, and otherwise the default tenant. Also knows which tenants and names belong to this engine's shard.
 */
public final class TenantResolver {
    private final Set<TenantName> tenants = ConcurrentHashMap.newKeySet();
    private final Map<String, TenantName> temporary = new ConcurrentHashMap<>();
    /** The tenants of the temporary addresses that clients have found on other shards. */
    private final Map<String, TenantName> remoteTemporary = new ConcurrentHashMap<>();

    private final Set<TenantName> elsewhere = ConcurrentHashMap.newKeySet();

    /** The tenants that have ranges and of which this shard owns a part. */
    private final Map<TenantName, Tenant> divided = new ConcurrentHashMap<>();

    private final Set<TenantName> spread = ConcurrentHashMap.newKeySet();
    private final Set<TenantName> disabled = ConcurrentHashMap.newKeySet();
    private final int shard;
    private final Configuration configuration;
    private volatile Runnable beforeRanges = () -> {};
    private volatile Runnable afterChange = () -> {};

    /** Creates the resolver of the given shard's engine. */
    public TenantResolver(int shard, Configuration configuration) {
        this.shard = shard;
        this.configuration = configuration;
        add(new Tenant(TenantName.DEFAULT, Map.of()));
    }

    public int shard() {
        return shard;
    }

    /** Sets an action that runs whenever a tenant with ranges is recorded, before any of its addresses is remote. */
    public void beforeRanges(Runnable action) {
        beforeRanges = action;
    }

    /** Sets an action that runs whenever a tenant has been added, changed or removed. */
    public void afterChange(Runnable action) {
        afterChange = action;
    }

    public TenantName of(String address) {
        if (tenants.isEmpty()) {
            return TenantName.DEFAULT;
        }
        var named = TenantName.namedBy(address);
        return tenants.contains(named)
                ? named
                : temporary.getOrDefault(address, remoteTemporary.getOrDefault(address, TenantName.DEFAULT));
    }

    /**
     * Returns whether this shard owns no part of the tenant. Shard 0 is responsible for the default tenant unless a
     * record names another owner, and for reporting that a tenant does not exist.
     */
    public boolean isForeign(TenantName tenant) {
        return elsewhere.contains(tenant) || (shard != 0 && !tenant.isDefault() && !tenants.contains(tenant));
    }

    /** Returns whether the tenant's record is unreadable. It keeps its addresses and counts as foreign, so nobody reaches them. */
    public boolean isDisabled(TenantName tenant) {
        return disabled.contains(tenant);
    }

    /**
     * Returns whether the address belongs to another shard, because its tenant does or because it {@linkplain #isRemote
     * is remote}. Every shard has the broker's own addresses and generated names.
     */
    public boolean isForeign(String address) {
        return isForeign(of(address))
                ? !isBrokerAddress(address, configuration) && !isGeneratedName(address)
                : isRemote(address);
    }

    /**
     * Returns whether another shard has this address of a tenant of which this shard owns a part. Generated names and
     * the broker's own addresses are never remote. The call costs nothing unless such a tenant exists.
     */
    public boolean isRemote(String address) {
        return !divided.isEmpty() && shardOf(address) != shard;
    }

    /**
     * Returns the shard that had a {@linkplain #isRemote remote} address when this shard last heard of it, and this
     * shard for any other address.
     */
    public int shardOf(String address) {
        var tenant = divided.get(of(address));
        if (tenant == null) {
            return shard;
        }
        var owner = tenant.shardOf(relativeName(tenant.name(), address));
        var isLocal = owner == shard
                || isBrokerAddress(address, configuration)
                || isGeneratedName(CompositeAddress.extractAddressName(address));
        return isLocal ? shard : owner;
    }

    /** Returns the shards that have an address, or names that a pattern matches, in ascending order. */
    public List<Integer> shardsMatching(String name) {
        var address = CompositeAddress.extractAddressName(name);
        var tenant = divided.get(of(address));
        if (tenant == null
                || isBrokerAddress(address, configuration)
                || !configuration.getWildcardConfiguration().isWild(address)) {
            return List.of(shardOf(address));
        }
        return MatchedNames.of(tenant.name(), address, configuration.getWildcardConfiguration())
                .shardsIn(tenant);
    }

    /** Returns all shards of the tenants for which {@link #hasRanges(TenantName)} is true, including this one. */
    public Set<Integer> sharingShards() {
        return divided.values().stream()
                .flatMap(tenant -> tenant.shards().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the tenants for which {@link #hasRanges(TenantName)} is true. */
    public List<Tenant> sharedTenants() {
        return List.copyOf(divided.values());
    }

    /** Returns whether this shard shares any tenant with another shard. */
    public boolean hasRanges() {
        return !divided.isEmpty();
    }

    /** Assigns a temporary address of another shard to a tenant, so that its clients may send to it. */
    public void addRemoteTemporary(String address, TenantName tenant) {
        if (!tenant.isDefault()) {
            remoteTemporary.put(address, tenant);
        }
    }

    public void forgetRemoteTemporary(String address) {
        remoteTemporary.remove(address);
    }

    /** Returns the name by which one of a tenant's addresses is assigned to a range. */
    public static String relativeName(TenantName tenant, String address) {
        return tenant.nameOf(NameRange.keyOf(address));
    }

    /** Returns whether this shard owns a part of the tenant, and another shard does too. */
    public boolean hasRanges(TenantName tenant) {
        return !divided.isEmpty() && divided.containsKey(tenant);
    }

    /** Returns the record of a tenant for which {@link #hasRanges(TenantName)} is true. */
    public Optional<Tenant> withRanges(TenantName tenant) {
        return Optional.ofNullable(divided.get(tenant));
    }

    /** Returns whether this shard owns a part of the tenant, and splits inside that tenant are allowed. */
    public boolean isSpread(TenantName tenant) {
        return !spread.isEmpty() && spread.contains(tenant);
    }

    /** Returns the ranges of the tenant's names that this shard owns, in order. */
    public List<NameRange> ownRanges(TenantName tenant) {
        var record = divided.get(tenant);
        if (record != null) {
            return record.ranges().of(shard, record.shard());
        }
        return isForeign(tenant) ? List.of() : List.of(NameRange.ofPrefix(""));
    }

    /** Returns whether the name is an extended name that the broker uses itself or would read as a pattern. */
    public static boolean isReserved(Configuration configuration, TenantName tenant, String name) {
        if (NameRules.isCmqName(name)) {
            return false;
        }
        var address = tenant.addressOf(name);
        return name.startsWith(InternalQueues.PREFIX)
                || isBrokerAddress(address, configuration)
                || configuration.getWildcardConfiguration().isWild(address);
    }

    /** Returns whether the broker uses the address for its own purposes. */
    public static boolean isBrokerAddress(String address, Configuration configuration) {
        return address.startsWith(InternalQueues.PREFIX)
                || address.startsWith("$")
                || address.startsWith(OpenWire.ADVISORY_PREFIX)
                || address.startsWith(configuration.getInternalNamingPrefix())
                || address.startsWith(configuration.getManagementAddress().toString())
                || address.equals(
                        configuration.getManagementNotificationAddress().toString());
    }

    /** Returns whether this shard owns a part of any other tenant than the given one. */
    boolean ownsTenantBesides(TenantName tenant) {
        return Stream.concat(Stream.of(TenantName.DEFAULT), tenants.stream())
                .anyMatch(other -> !other.equals(tenant) && !isForeign(other));
    }

    /** Returns whether any tenant other than the default tenant exists. */
    public boolean isMultiTenant() {
        return !tenants.isEmpty();
    }

    /**
     * Returns whether the name has a form that clients generate for destinations that last as long as their connection.
     */
    public static boolean isGeneratedName(String name) {
        return NameRules.isGenerated(name);
    }

    /** Returns whether the address begins with a wildcard and therefore matches addresses of every tenant. */
    public static boolean spansAllTenants(String address, WildcardConfiguration wildcards) {
        return address.startsWith(wildcards.getAnyWordsString()) || address.startsWith(wildcards.getSingleWordString());
    }

    /** Returns the broker's name for a queue that a client of this tenant refers to by the given name. */
    public static String queueOf(TenantName tenant, String name) {
        // Artemis strips everything before "::" each time it copies a name.
        return tenant.isDefault() || isGeneratedName(name)
                ? name
                : tenant.addressOf(tenant.nameOf(name).replace("::", ":_"));
    }

    void add(Tenant tenant) {
        if (tenant.isUnreadable()) {
            disabled.add(tenant.name());
        }
        var isOwner = !tenant.isUnreadable() && tenant.shards().contains(shard);
        if (isOwner && !tenant.ranges().isEmpty()) {
            beforeRanges.run();
            divided.put(tenant.name(), tenant);
        } else {
            divided.remove(tenant.name());
        }
        if (isOwner && tenant.isSpread()) {
            spread.add(tenant.name());
        } else {
            spread.remove(tenant.name());
        }
        if (isOwner) {
            elsewhere.remove(tenant.name());
        } else {
            elsewhere.add(tenant.name());
        }
        if (!tenant.name().isDefault()) {
            tenants.add(tenant.name());
        }
        afterChange.run();
    }

    void remove(TenantName tenant) {
        tenants.remove(tenant);
        elsewhere.remove(tenant);
        divided.remove(tenant);
        spread.remove(tenant);
        afterChange.run();
    }

    boolean claim(String address, TenantName tenant) {
        return temporary.putIfAbsent(address, tenant) == null;
    }

    /** Returns the tenant of each generated address that a tenant has claimed. */
    Map<String, TenantName> claims() {
        return Map.copyOf(temporary);
    }

    boolean release(String address) {
        return temporary.remove(address) != null;
    }
}
