/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.message.OpenWire;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that stores a second copy of a message that was sent with a duplicate detection ID. */
final class DuplicateStoreFault extends ResendingFault {
    DuplicateStoreFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene, Duration.ZERO, false);
    }

    @Override
    void chooseSent(Message message, @Nullable Transaction tx) {
        // The broker renumbers a second message with the same OpenWire id, which DuplicateDetectionTest covers.
        if (message.getDuplicateProperty() != null
                && !message.containsProperty(OpenWire.MESSAGE_ID)
                && context().claim(message.getMessageID())) {
            repeatAfter(TransactionEnd.COMMIT, message, tx);
        }
    }
}
