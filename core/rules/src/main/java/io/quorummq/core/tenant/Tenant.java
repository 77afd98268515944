/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.Revision;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A tenant and the limits that were set for it.
 *
 * @param createdMillis the creation time on the cluster clock; older data under the same name belongs to a previous
 *     tenant
 * @param shard the number of the tenant's home shard, which owns all of its names outside the ranges
 * @param isSpread whether a split may move a range of the tenant's names; always true if there are ranges
 * @param ranges the names that have left the home. A shard's own record is exact about which names are its own, but
 *     may not know that another shard has passed a name on
 */
public record Tenant(
        TenantName name, Map<Quota, Long> limits, long createdMillis, int shard, boolean isSpread, NameRanges ranges) {
    private static final long UNREADABLE = -1;

    public Tenant {
        limits = Map.copyOf(limits);
        isSpread = isSpread || !ranges.isEmpty();
    }

    public Tenant(TenantName name, Map<Quota, Long> limits, long createdMillis, int shard) {
        this(name, limits, createdMillis, shard, false, NameRanges.NONE);
    }

    public Tenant(TenantName name, Map<Quota, Long> limits) {
        this(name, limits, 0, 0);
    }

    /** Returns the placeholder for a record that its shard cannot read. Only its name is meaningful. */
    public static Tenant unreadable(TenantName name) {
        return new Tenant(name, Map.of(), UNREADABLE, 0);
    }

    public boolean isUnreadable() {
        return createdMillis == UNREADABLE;
    }

    /** Returns this record, or throws {@code CmqException} if it is a placeholder. */
    public Tenant requireReadable() {
        if (isUnreadable()) {
            throw CmqError.INTERNAL_ERROR.explained("tenant " + name
                    + " is disabled, because its stored record cannot be read: see 'quorummq cluster status'");
        }
        return this;
    }

    /** Returns a copy with only the name, the creation time and the home, which is what other shards need to know. */
    public Tenant reference() {
        return new Tenant(name, Map.of(), createdMillis, shard);
    }

    public Tenant withoutLimits() {
        return new Tenant(name, Map.of(), createdMillis, shard, isSpread, ranges);
    }

    public Tenant createdAt(long millis) {
        return new Tenant(name, limits, millis, shard, isSpread, ranges);
    }

    /** Returns a copy whose home is the given shard. */
    public Tenant onShard(int owner) {
        return new Tenant(name, limits, createdMillis, owner, isSpread, ranges);
    }

    public Tenant withSpread(boolean isAllowed) {
        return new Tenant(name, limits, createdMillis, shard, isAllowed, ranges);
    }

    /** Works like {@link #withSpread} for an operator, who cannot forbid splits once one has happened. */
    public Tenant allowingSpread(boolean isAllowed) {
        if (!isAllowed && !ranges.isEmpty()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "spread", 0, "1, because tenant " + name + " is already on the shards " + shards());
        }
        return withSpread(isAllowed);
    }

    /** Returns the revision of the settings, which only the record on the tenant's home has. */
    public Revision revision() {
        return Revision.of(name, createdMillis, new TreeMap<>(limits), isSpread);
    }

    public Tenant withRanges(NameRanges changed) {
        return new Tenant(name, limits, createdMillis, shard, isSpread, changed);
    }

    /** Returns the shard that has a tenant-relative name. */
    public int shardOf(String relativeName) {
        return ranges.shardOf(relativeName, shard);
    }

    /** Returns the shards that own a part of the tenant, including its home, in ascending order. */
    public Set<Integer> shards() {
        return ranges.shards(shard);
    }

    /**
     * Returns whether the record of a shard that owns a part of this tenant knows of no split, although one has given or
     * left it that part.
     */
    public boolean isLostIn(Tenant record, int owner) {
        return record.ranges.isEmpty() && (record.shard < owner || (record.shard == owner && !ranges.isEmpty()));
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
        return new Tenant(name, after, createdMillis, shard, isSpread, ranges);
    }
}
