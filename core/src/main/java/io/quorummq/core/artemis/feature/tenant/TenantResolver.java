/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.tenant;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.storage.message.OpenWire;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;

/**
 * Resolves the tenant that owns an address. This is the tenant named by the first word of the address if that tenant
 * exists, and otherwise the default tenant. Also knows which tenants belong to this engine's shard.
 */
public final class TenantResolver {
    /**
     * Matches a UUID or an OpenWire temporary name. Artemis allows any prefix in the latter, but it is restricted here
     * because the name is used as an address-settings match, which is a pattern.
     */
    private static final Pattern RANDOM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|ID:[\\w.-]{1,300}:\\d+:\\d+");

    private final Set<TenantName> tenants = ConcurrentHashMap.newKeySet();
    private final Map<String, TenantName> temporary = new ConcurrentHashMap<>();
    private final Set<TenantName> elsewhere = ConcurrentHashMap.newKeySet();
    private final int shard;

    /** Creates the resolver of the given shard's engine. */
    public TenantResolver(int shard) {
        this.shard = shard;
        add(new Tenant(TenantName.DEFAULT, Map.of()));
    }

    public int shard() {
        return shard;
    }

    public TenantName of(String address) {
        if (tenants.isEmpty()) {
            return TenantName.DEFAULT;
        }
        var named = TenantName.namedBy(address);
        return tenants.contains(named) ? named : temporary.getOrDefault(address, TenantName.DEFAULT);
    }

    /**
     * Returns whether another shard is responsible for the tenant. Shard 0 is responsible for the default tenant unless
     * a record names another owner, and for reporting that a tenant does not exist.
     */
    public boolean isForeign(TenantName tenant) {
        return elsewhere.contains(tenant) || (shard != 0 && !tenant.isDefault() && !tenants.contains(tenant));
    }

    /** Returns whether the address belongs to a tenant of another shard. Every shard has the broker's own addresses. */
    public boolean isForeign(String address, Configuration configuration) {
        return isForeign(of(address)) && !isBrokerAddress(address, configuration);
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

    /** Returns whether any tenant other than the default tenant exists. */
    public boolean isMultiTenant() {
        return !tenants.isEmpty();
    }

    /**
     * Returns whether the name has a form that clients generate for destinations that last as long as their connection.
     */
    public static boolean isGeneratedName(String name) {
        return RANDOM.matcher(name).matches();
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
        if (tenant.shard() == shard) {
            elsewhere.remove(tenant.name());
        } else {
            elsewhere.add(tenant.name());
        }
        if (!tenant.name().isDefault()) {
            tenants.add(tenant.name());
        }
    }

    void remove(TenantName tenant) {
        tenants.remove(tenant);
        elsewhere.remove(tenant);
    }

    boolean claim(String address, TenantName tenant) {
        return temporary.putIfAbsent(address, tenant) == null;
    }

    boolean release(String address) {
        return temporary.remove(address) != null;
    }
}
