/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.queue.MessageEnd;

/**
 * A message whose copy has been routed in an open transaction.
 *
 * @param end how the message counts in the balance of its queue
 * @param removal acknowledges the message in that transaction; must not be run if the copy was not stored
 */
public record PendingMove(RoutingOutcome outcome, MessageEnd end, Removal removal) {
    /** The second half of a move. */
    public interface Removal {
        void run() throws Exception;
    }
}
