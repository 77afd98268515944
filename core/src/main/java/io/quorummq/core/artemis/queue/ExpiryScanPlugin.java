/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.time.InstantSource;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;

/**
 * Tells a queue that its next iterator is for Artemis' expiry scan, which offers no other way to recognize it.
 *
 * @param wallClock the machine's clock, by which Artemis expires messages
 */
public record ExpiryScanPlugin(InstantSource wallClock) implements ActiveMQServerQueuePlugin {
    @Override
    public void beforeExpiryScan(Queue queue) {
        if (queue instanceof GateQueue gate) {
            gate.beforeExpiryScan(wallClock.instant());
        }
    }
}
