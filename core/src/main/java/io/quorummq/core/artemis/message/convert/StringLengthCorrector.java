/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.codec.EncodingCodes;

/**
 * Corrects the string length in AMQP text messages from Qpid JMS. For an unpaired surrogate, Qpid JMS counts three
 * bytes but writes one, so the declared length extends past the end of the message and no AMQP client can read it.
 */
final class StringLengthCorrector {
    /** The descriptor of an AMQP value section. */
    private static final byte[] VALUE = {0, 0x53, 0x77};

    private StringLengthCorrector() {}

    /**
     * Shortens a declared string length that extends past the end of the message, and returns whether it did. Other
     * messages are unchanged.
     */
    static boolean correct(AMQPMessage message) {
        if (!(message instanceof AMQPStandardMessage) || message.getDeliveryAnnotations() != null) {
            return false;
        }
        var data = message.getSendBuffer(1, null);
        var start = AMQPMessageBrokerAccessor.getRemainingBodyPosition(message);
        if (start < 0 || !data.hasArray() || data.limit() - start <= VALUE.length + Integer.BYTES) {
            return false;
        }
        var body = ByteBuffer.wrap(data.array(), data.arrayOffset() + start, data.limit() - start);
        var descriptor = new byte[VALUE.length];
        body.get(descriptor);
        if (!Arrays.equals(descriptor, VALUE)) {
            return false;
        }
        var type = body.get();
        body.mark();
        if (type == EncodingCodes.STR8 && Byte.toUnsignedInt(body.get()) > body.remaining()) {
            var length = body.remaining();
            body.reset().put((byte) length);
            return true;
        } else if (type == EncodingCodes.STR32 && body.getInt() > body.remaining()) {
            var length = body.remaining();
            body.reset().putInt(length);
            return true;
        }
        return false;
    }
}
