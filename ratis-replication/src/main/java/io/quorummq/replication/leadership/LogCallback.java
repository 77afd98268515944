/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

/**
 * Receives the outcome of a log operation, exactly once. Callbacks are invoked in operation order on the writer's
 * callback thread, never on the thread that applies entries. A callback must not block for long, because it delays all
 * later callbacks.
 */
public interface LogCallback {
    /** Called when the operation is on the disks of a majority and has been applied on this node. */
    void committed();

    /**
     * Called when the operation was not confirmed. It may or may not still take effect, so nothing may be acknowledged
     * to a client.
     */
    void failed(FencedException reason);

    /**
     * Returns whether a caller is waiting for the commit. If not, the operation is held back briefly so that it can be
     * batched with one that is awaited.
     */
    default boolean isAwaited() {
        return true;
    }
}
