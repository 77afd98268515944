/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * The outcome of forwarding or discarding the messages that an outbox had at one moment.
 *
 * @param isComplete false if time ran out before all of them had left the outbox
 */
public record OutboxFlushResult(long discarded, boolean isComplete) {
    public static final OutboxFlushResult EMPTY = new OutboxFlushResult(0, true);
}
