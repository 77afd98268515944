/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.HashSet;
import java.util.Set;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.util.NettyReadable;
import org.apache.qpid.proton.codec.ReadableBuffer;

/** A copy of a stored AMQP message that can be modified for a single delivery. */
final class AmqpMessageCopy extends AMQPStandardMessage {
    AmqpMessageCopy(AMQPStandardMessage stored) {
        super(stored.getMessageFormat(), bytes(stored.getSendBuffer(1, null)), null);
        setMessageID(stored.getMessageID());
        setConnectionID(stored.getConnectionID());
        rejectedConsumers = rejectionsOf(stored);
    }

    /** Forwards rejections to the stored message, so that it is not offered again to a consumer that rejected its copy. */
    static Set<Object> rejectionsOf(AMQPMessage stored) {
        return new HashSet<>() {
            private static final long serialVersionUID = 1L;

            @Override
            public boolean add(Object consumer) {
                stored.rejectConsumer((Long) consumer);
                return super.add(consumer);
            }
        };
    }

    static byte[] bytes(ReadableBuffer encoded) {
        var bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        if (encoded instanceof NettyReadable pooled) {
            pooled.getByteBuf().release();
        }
        return bytes;
    }
}
