/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.BareSections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.activemq.artemis.core.message.LargeBodyReader;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.codec.ReadableBuffer;

/**
 * A view of a large AMQP message for one delivery, with a header of its own. Its unchanged sections have the bytes that are
 * in the file, whereas Artemis' writer would encode all of them again if one has changed.
 *
 * <p>It also knows where the head ends in the file. Artemis records no such position if there is no body, or if a section
 * ends exactly with one of the pieces in which it received or copied the file. Its writer then fails and removes the consumer.
 */
final class RescannedAmqpMessage extends AMQPLargeMessage {
    /** More than the annotations and properties of any accepted message. */
    private static final int HEAD_BYTES_MAX = 2 << 20;

    /** The sections between the delivery annotations and the body. */
    private final byte[] sections;

    private RescannedAmqpMessage(AMQPLargeMessage stored, boolean hidesRoutingType) throws IOException {
        super(
                stored.getMessageID(),
                stored.getMessageFormat(),
                stored.getExtraProperties(),
                null,
                stored.getStorageManager(),
                stored.getLargeBody());
        setParentRef(stored);
        var known = AMQPMessageBrokerAccessor.getRemainingBodyPosition(stored);
        byte[] bytes;
        try (var file = StoredBody.open(stored)) {
            bytes = file.readNBytes(known < 0 ? HEAD_BYTES_MAX : known);
        }
        var head = ReadableBuffer.ByteBufferReader.wrap(bytes);
        scanMessageData(head);
        lazyDecodeApplicationProperties(head);
        if (remainingBodyPosition < 0) {
            remainingBodyPosition = head.limit();
        }
        MessageCopier.copySections(stored, this);
        reloadExpiration(stored.getExpiration());
        setConnectionID(stored.getConnectionID());
        rejectedConsumers = AmqpMessageCopy.rejectionsOf(stored);
        if (hidesRoutingType) {
            setRoutingType(null);
        }
        var sent = new BareSections(ByteBuffer.wrap(bytes));
        sections = stored.isReencoded() || hidesRoutingType
                ? ByteBufUtil.getBytes(Unpooled.wrappedBuffer(
                        sent.encode(messageAnnotations), sent.encode(properties), sent.encode(applicationProperties)))
                : Arrays.copyOfRange(bytes, super.getPositionAfterDeliveryAnnotations(), remainingBodyPosition);
    }

    static RescannedAmqpMessage of(AMQPLargeMessage message) throws IOException {
        return message instanceof RescannedAmqpMessage view ? view : new RescannedAmqpMessage(message, false);
    }

    static RescannedAmqpMessage withoutRoutingType(AMQPLargeMessage message) throws IOException {
        return new RescannedAmqpMessage(message, true);
    }

    /** Artemis' writer continues here after it has written the header and the delivery annotations. */
    @Override
    public int getPositionAfterDeliveryAnnotations() {
        return remainingBodyPosition - sections.length;
    }

    @Override
    public LargeBodyReader getLargeBodyReader() {
        return new ReplacedHeadReader(super.getLargeBodyReader(), sections, remainingBodyPosition);
    }

    /** Puts the count, which includes this delivery, into the header. Artemis does that only for other messages. */
    RescannedAmqpMessage withDeliveryCount(int count) {
        if (header == null) {
            header = new Header();
        }
        header.setDeliveryCount(UnsignedInteger.valueOf(count - 1));
        return this;
    }
}
