/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

/**
 * A queue whose deliveries an operator can pause. The pause is separate from Artemis' own and from that of a rewind. A
 * paused queue is not auto-deleted, because the next message would create it again without the pause.
 */
public interface PausableQueue {
    /** Changes the state in memory. Deliveries start again only when the queue is also resumed. */
    void setPausedByOperator(boolean isPaused);

    /** Returns the setting itself, whereas {@code isAutoDelete} is false while a pause or a count suspends the deletion. */
    boolean hasAutoDeleteSetting();
}
