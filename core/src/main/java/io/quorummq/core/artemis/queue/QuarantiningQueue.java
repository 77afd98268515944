/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.server.Queue;

/** A queue that keeps its unreadable messages in a {@link Quarantine}. */
public interface QuarantiningQueue extends Queue {
    Quarantine quarantine();
}
