/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;

/** Whose an address is: that of the tenant that its first word names, if there is one, else the default tenant's. */
public final class Owners {
    /** A UUID, or OpenWire's form. Artemis lets that begin with anything; here it becomes a match of settings, which is a pattern. */
    private static final Pattern RANDOM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|ID:[\\w.-]{1,300}:\\d+:\\d+");

    private final Set<TenantName> tenants = ConcurrentHashMap.newKeySet();
    private final Map<String, TenantName> temporary = new ConcurrentHashMap<>();

    public TenantName of(String address) {
        if (tenants.isEmpty()) {
            return TenantName.DEFAULT;
        }
        var named = TenantName.namedBy(address);
        return tenants.contains(named) ? named : temporary.getOrDefault(address, TenantName.DEFAULT);
    }

    /** Whether there is another tenant than the default one. */
    public boolean areSeveral() {
        return !tenants.isEmpty();
    }

    /** Whether clients make up such names, for what lasts as long as their connection. */
    public static boolean isRandom(String name) {
        return RANDOM.matcher(name).matches();
    }

    /** Whether an address begins with a wildcard, and so stands for addresses of every tenant. */
    public static boolean spansAll(String address, WildcardConfiguration wildcards) {
        return address.startsWith(wildcards.getAnyWordsString()) || address.startsWith(wildcards.getSingleWordString());
    }

    /** What the broker calls the queue that a client of this tenant names so. */
    public static String queueOf(TenantName tenant, String name) {
        // Artemis cuts off what stands before :: each time it copies a name
        return tenant.isDefault() || isRandom(name)
                ? name
                : tenant.addressOf(tenant.nameOf(name).replace("::", ":_"));
    }

    void add(TenantName tenant) {
        if (!tenant.isDefault()) {
            tenants.add(tenant);
        }
    }

    void remove(TenantName tenant) {
        tenants.remove(tenant);
    }

    boolean claim(String address, TenantName tenant) {
        return temporary.putIfAbsent(address, tenant) == null;
    }

    boolean release(String address) {
        return temporary.remove(address) != null;
    }
}
