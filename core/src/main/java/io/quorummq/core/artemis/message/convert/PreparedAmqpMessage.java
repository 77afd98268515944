/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.apache.qpid.proton.codec.CompositeReadableBuffer;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** A converted message whose large body stays in pieces. Artemis would copy it into one array. */
final class PreparedAmqpMessage extends AMQPStandardMessage {
    private static final int DESCRIPTOR_BYTES = 3;

    private final AMQPMessage head;
    private final BodyPieces body;

    private PreparedAmqpMessage(AMQPMessage head, BodyPieces body) {
        super(head.getMessageFormat(), joined(head, head.getSendBuffer(1, null), body), null, null);
        this.head = head;
        this.body = body;
        setMessageID(head.getMessageID());
    }

    /** Replaces the empty string, binary, map or list that is the body of the head. */
    static AMQPMessage of(AMQPMessage head, BodyPieces content) {
        return new PreparedAmqpMessage(head, content.withSizePrefix(encodingOf(head.getBody())));
    }

    private static byte encodingOf(Section body) {
        var value = body instanceof AmqpValue section ? section.getValue() : body;
        if (value instanceof Map) {
            return EncodingCodes.MAP32;
        }
        if (value instanceof List || value instanceof AmqpSequence) {
            return EncodingCodes.LIST32;
        }
        return value instanceof String ? EncodingCodes.STR32 : EncodingCodes.VBIN32;
    }

    private static ReadableBuffer joined(AMQPMessage head, ReadableBuffer sections, BodyPieces body) {
        var encoded = AmqpMessageCopy.bytes(sections);
        var scanned = new AMQPStandardMessage(head.getMessageFormat(), encoded, null);
        var start = AMQPMessageBrokerAccessor.getRemainingBodyPosition(scanned) + DESCRIPTOR_BYTES;
        var end = start + (encoded[start] == EncodingCodes.LIST0 ? 1 : 2 + encoded[start + 1]);
        var whole = new CompositeReadableBuffer();
        body.between(Arrays.copyOf(encoded, start), Arrays.copyOfRange(encoded, end, encoded.length))
                .forEach(whole::append);
        return whole;
    }

    /** Artemis would copy the body several times to add a delivery count or the annotations of a mirror. */
    @Override
    public ReadableBuffer getSendBuffer(int deliveryCount, @Nullable MessageReference ref) {
        return joined(head, head.getSendBuffer(deliveryCount, ref), body);
    }
}
