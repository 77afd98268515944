/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.time.Duration;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that delivers a message from a transaction that was rolled back. */
final class RolledBackDeliveryFault extends ResendingFault {
    RolledBackDeliveryFault(FaultInstruction order, BrokerFaultContext scene, boolean paged) {
        super(order, scene, Duration.ZERO, paged);
    }

    @Override
    void chooseSent(Message message, @Nullable Transaction tx) {
        if (tx != null && context().claim(message.getMessageID())) {
            repeatAfter(TransactionEnd.ROLLBACK, message, tx);
        }
    }
}
