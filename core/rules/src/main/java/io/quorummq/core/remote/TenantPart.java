/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;

/**
 * One shard's part of a tenant that is spread over several shards.
 *
 * @param tenant the shard's own record of the tenant
 */
public record TenantPart(Tenant tenant, int shard) {
    /** Throws {@link MisroutedException} if another shard owns the tenant-relative name. */
    public void requireOwner(String name) {
        if (tenant.shardOf(name) != shard) {
            throw new MisroutedException(tenant.name(), name, shard);
        }
    }

    /** Returns whether this shard forwards the messages for a queue. A generated address is local on every shard. */
    boolean isRemote(QueueName queue) {
        return tenant.shardOf(queue.value()) != shard && !NameRules.isGenerated(queue.address());
    }
}
