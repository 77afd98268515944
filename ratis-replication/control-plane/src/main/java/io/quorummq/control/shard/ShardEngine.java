/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.tenant.Tenants;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What a shard's leader runs on the replicated files during one term. */
public interface ShardEngine extends AutoCloseable {
    Tenants tenants();

    /** Starts the broker and returns once JMS and AMQP clients can connect. */
    void start();

    boolean isActive();

    /** Blocks wherever the engine hangs, and names each lock or executor before it waits for it. */
    default void probe(Consumer<String> next) throws InterruptedException {}

    /** Returns whether an engine that was closed or abandoned has finished stopping. */
    default boolean hasStopped() {
        return true;
    }

    /** Answers the requests in progress and disconnects the clients, for a limited time and only until the log is fenced. */
    default void drain(BooleanSupplier isFenced) {}

    /** Stops the broker gracefully, after completing and persisting the operations in progress. */
    @Override
    void close();

    /**
     * Closes all connections immediately and stops without writing anything. Called when this node has lost leadership.
     */
    void abandon();
}
