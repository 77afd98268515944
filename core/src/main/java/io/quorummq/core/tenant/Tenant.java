/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.HashMap;
import java.util.Map;

/**
 * A tenant with the limits that were set for it.
 *
 * @param createdMillis by the cluster's clock: what is older under its name was another's
 */
public record Tenant(TenantName name, Map<Quota, Long> limits, long createdMillis) {
    public Tenant {
        limits = Map.copyOf(limits);
    }

    public Tenant(TenantName name, Map<Quota, Long> limits) {
        this(name, limits, 0);
    }

    /** {@link Quota#NONE} where none was set. */
    public long limit(Quota quota) {
        var limit = limits.get(quota);
        return limit == null ? Quota.NONE : limit;
    }

    /** With these limits in place of those that it has of their kinds. */
    public Tenant with(Map<Quota, Long> changes) {
        var after = new HashMap<>(limits);
        after.putAll(changes);
        after.values().removeIf(limit -> limit == Quota.NONE);
        return new Tenant(name, after, createdMillis);
    }
}
