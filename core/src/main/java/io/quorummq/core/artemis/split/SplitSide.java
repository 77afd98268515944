/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.tenant.TenantName;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * One of the two shards that result from a split. The new shard keeps only the tenant that moves, and the source shard
 * keeps everything else.
 *
 * @param tenant the tenant that moves; never the default tenant
 */
public record SplitSide(TenantName tenant, boolean isNewShard) {
    public SplitSide {
        if (tenant.isDefault()) {
            throw new IllegalArgumentException("the default tenant cannot be moved to another shard");
        }
    }

    /**
     * Returns whether this side keeps an address. Both sides keep the delay buckets, which all tenants share. Each
     * engine deletes the delayed messages of queues that it does not have in the background.
     */
    public boolean keepsAddress(String address) {
        return InternalQueues.DELAY.include(SimpleString.of(address)) || keeps(TenantName.namedBy(address));
    }

    boolean keeps(TenantName owner) {
        return owner.equals(tenant) == isNewShard;
    }
}
