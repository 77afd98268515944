/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.IOException;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.codec.ReadableBuffer;

/**
 * A view of a large AMQP message that knows where the head ends in the file. Artemis records no such position if there is no
 * body, or if a section ends exactly with one of the pieces in which it received or copied the file. Its writer then fails and
 * removes the consumer. The view also has a header of its own.
 */
final class RescannedAmqpMessage extends AMQPLargeMessage {
    /** More than the annotations and properties of any accepted message. */
    private static final int HEAD_BYTES_MAX = 2 << 20;

    RescannedAmqpMessage(AMQPLargeMessage stored) throws IOException {
        super(
                stored.getMessageID(),
                stored.getMessageFormat(),
                stored.getExtraProperties(),
                null,
                stored.getStorageManager(),
                stored.getLargeBody());
        setParentRef(stored);
        var known = AMQPMessageBrokerAccessor.getRemainingBodyPosition(stored);
        try (var file = StoredBody.open(stored)) {
            var head = ReadableBuffer.ByteBufferReader.wrap(file.readNBytes(known < 0 ? HEAD_BYTES_MAX : known));
            scanMessageData(head);
            lazyDecodeApplicationProperties(head);
            if (remainingBodyPosition < 0) {
                remainingBodyPosition = head.limit();
            }
        }
        MessageCopier.copySections(stored, this);
        setReencoded(stored.isReencoded());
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
