/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.management.QueueBalance;

/** A queue whose balance does not add up. */
public record Imbalance(String queue, QueueBalance balance, State state) {
    /** The meaning of the difference. */
    public enum State {
        /** The difference is not confirmed, so messages may only be between two states. */
        CHANGING,
        /** The queue has too few messages, or a negative count. */
        MISSING,
        SURPLUS
    }
}
