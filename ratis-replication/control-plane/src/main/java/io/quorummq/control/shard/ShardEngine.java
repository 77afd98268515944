/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.tenant.Tenants;

/** What a shard's leader runs on the replicated files during one term. */
public interface ShardEngine extends AutoCloseable {
    Tenants tenants();

    /** Starts the broker and returns once JMS and AMQP clients can connect. */
    void start();

    boolean isActive();

    /** Stops the broker gracefully, after completing and persisting the operations in progress. */
    @Override
    void close();

    /**
     * Closes all connections immediately and stops without writing anything. Called when this node has lost leadership.
     */
    void abandon();
}
