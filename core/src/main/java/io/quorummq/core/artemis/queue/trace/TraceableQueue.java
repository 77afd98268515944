/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A queue that supports message tracing. */
public interface TraceableQueue {
    QueueTrace trace();

    /** Acknowledges a message for the broker, and traces the given reason. */
    void remove(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            boolean delivering,
            QueueTrace.Removal traced)
            throws Exception;

    /** Works like {@link #remove} for a queue of any kind. */
    static void removeFrom(
            Queue queue,
            Transaction tx,
            MessageReference ref,
            AckReason reason,
            boolean delivering,
            QueueTrace.Removal traced)
            throws Exception {
        if (queue instanceof TraceableQueue traceable) {
            traceable.remove(tx, ref, reason, delivering, traced);
        } else {
            queue.acknowledge(tx, ref, reason, null, delivering);
        }
    }
}
