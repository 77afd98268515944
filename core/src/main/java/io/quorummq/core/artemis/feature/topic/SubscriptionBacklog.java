/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.queue.GateQueue;
import java.util.Optional;

/** The internal queue in which a subscription for a queue keeps its messages while it is held. */
interface SubscriptionBacklog {
    boolean isHeld();

    /** Returns the queue, unless the subscription has never kept a message. */
    Optional<GateQueue> find();

    /** Returns the queue, which is created on first use. Blocks until that is durable. */
    GateQueue create() throws Exception;
}
