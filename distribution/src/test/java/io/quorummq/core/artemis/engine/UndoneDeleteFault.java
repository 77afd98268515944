/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.time.Duration;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that undoes an acknowledged delete, so that the message reappears shortly afterwards. */
final class UndoneDeleteFault extends ResendingFault {
    UndoneDeleteFault(FaultInstruction order, BrokerFaultContext scene, boolean paged) {
        super(order, scene, Duration.ofMillis(1500), paged);
    }

    @Override
    void chooseAcknowledged(MessageReference ref, @Nullable Transaction tx) {
        if (ref.isPaged() == isPaged() && context().claim(ref.getMessageID())) {
            repeatAfter(TransactionEnd.COMMIT, ref.getMessage(), tx);
        }
    }
}
