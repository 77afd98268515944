/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;

/** A broker fault that loses a message that was received but not deleted. */
final class LostLeasedMessageFault extends LeasedMessageFault {
    LostLeasedMessageFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    void inject(GateQueue queue, MessageReference ref) throws Exception {
        context().delete(queue, ref);
    }
}
