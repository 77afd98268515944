/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** A broker fault that changes the last byte of a message received over AMQP or HTTP. */
final class AlteredBodyFault extends BrokerFault {
    AlteredBodyFault(FaultInstruction order, BrokerFaultContext scene) {
        super(order, scene);
    }

    @Override
    synchronized void chooseRouted(Message message, @Nullable Transaction tx) {
        if (tx != null
                || isDone()
                || !(message instanceof AMQPStandardMessage amqp)
                || !context().claim(message.getMessageID())) {
            return;
        }
        var before = BrokerFaultContext.body(message);
        var data = data(amqp);
        var last = data.arrayOffset() + data.limit() - 1;
        data.array()[last] ^= 1;
        if (!BrokerFaultContext.body(message).equals(before)) {
            markInjected(before);
        }
    }

    private static ReadableBuffer data(AMQPStandardMessage message) {
        try {
            var method = AMQPStandardMessage.class.getDeclaredMethod("getData");
            method.setAccessible(true);
            return (ReadableBuffer) method.invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
