/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.tenant.TenantName;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * One of the two shards that result from a split. The new shard keeps only the tenant that moves, and the source shard
 * keeps everything else.
 *
 * @param tenant the tenant that moves
 */
public record SplitSide(TenantName tenant, boolean isNewShard) {
    /**
     * Returns false only for an address that this side does not keep, whichever other tenants exist. Any address may
     * belong to the default tenant, because that depends on the other tenants.
     */
    public boolean mayKeepAddress(String address) {
        return tenant.isDefault() || keptAddresses(Set.of()).test(address);
    }

    /**
     * Returns the test of whether this side keeps an address. Both sides keep the delay buckets, which all tenants
     * share. Each engine deletes the delayed messages of queues that it does not have in the background.
     *
     * @param recorded the tenants of which the source shard has a record
     */
    Predicate<String> keptAddresses(Set<TenantName> recorded) {
        return address -> {
            var named = TenantName.namedBy(address);
            var owner = named.equals(tenant) || recorded.contains(named) ? named : TenantName.DEFAULT;
            return keeps(owner) || InternalQueues.DELAY.include(SimpleString.of(address));
        };
    }

    boolean keeps(TenantName owner) {
        return owner.equals(tenant) == isNewShard;
    }

    /** Returns whether this side keeps a tenant's record. The default tenant's shard needs the names of all tenants. */
    boolean keepsRecordOf(TenantName recorded) {
        return tenant.isDefault() || recorded.equals(tenant) || keeps(recorded);
    }
}
