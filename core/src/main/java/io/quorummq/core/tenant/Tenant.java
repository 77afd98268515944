/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.HashMap;
import java.util.Map;

/**
 * A tenant and the limits that were set for it.
 *
 * @param createdMillis the creation time on the cluster clock; older data under the same name belongs to a previous
 *     tenant
 * @param shard the number of the shard that owns the tenant
 */
public record Tenant(TenantName name, Map<Quota, Long> limits, long createdMillis, int shard) {
    public Tenant {
        limits = Map.copyOf(limits);
    }

    public Tenant(TenantName name, Map<Quota, Long> limits) {
        this(name, limits, 0, 0);
    }

    public Tenant withoutLimits() {
        return new Tenant(name, Map.of(), createdMillis, shard);
    }

    public Tenant createdAt(long millis) {
        return new Tenant(name, limits, millis, shard);
    }

    /** Returns a copy that the given shard owns. */
    public Tenant onShard(int owner) {
        return new Tenant(name, limits, createdMillis, owner);
    }

    /** Returns the limit for a quota, or {@link Quota#NONE} if none was set. */
    public long limit(Quota quota) {
        var limit = limits.get(quota);
        return limit == null ? Quota.NONE : limit;
    }

    /** Returns a copy in which the given limits replace the existing ones of the same kind. */
    public Tenant with(Map<Quota, Long> changes) {
        var after = new HashMap<>(limits);
        after.putAll(changes);
        after.values().removeIf(limit -> limit == Quota.NONE);
        return new Tenant(name, after, createdMillis, shard);
    }
}
