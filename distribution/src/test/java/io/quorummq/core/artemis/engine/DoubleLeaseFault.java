/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;

/** A broker fault that delivers a message to another consumer while it is still leased. */
final class DoubleLeaseFault extends LeasedMessageFault {
    DoubleLeaseFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    void inject(GateQueue queue, MessageReference ref) {
        BrokerFaultContext.requeue(queue, ref);
    }
}
