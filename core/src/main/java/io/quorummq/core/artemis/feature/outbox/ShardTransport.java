/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.tenant.TenantName;
import java.util.concurrent.CompletableFuture;

/** Carries batches of forwarded messages to the leaders of other shards. */
public interface ShardTransport {
    /** Returns the shard that owns a name of a tenant. The result may be outdated. */
    int shardOf(TenantName tenant, String name);

    /**
     * Passes a batch to {@link OutboxEngine#receive} on the shard's leader, without blocking. The future must complete
     * within a limited time. If it fails, the batch may or may not have been stored.
     */
    CompletableFuture<byte[]> send(int shard, byte[] batch);
}
