/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * The placeholder for a large AMQP message. Its {@link UnreadableContent} is the copy of the sections before the body that
 * Artemis keeps in the record. The file has the whole message as it was sent.
 */
final class LargeAmqpPlaceholder extends AMQPLargeMessage {
    /** The expiration and the flag for changed sections, which end the record. */
    private static final int TRAILER_BYTES = Long.BYTES + Byte.BYTES;

    private final UnreadableContent content;

    @SuppressWarnings("EnumOrdinal") // The code of the status is not public, and equals its ordinal.
    private LargeAmqpPlaceholder(
            long id,
            boolean isDurable,
            long format,
            @Nullable SimpleString address,
            @Nullable TypedProperties extra,
            UnreadableContent content) {
        super(id, format, extra, null, null);
        this.content = content;
        this.address = address;
        this.messageDataScanned = (byte) MessageDataScanningStatus.SCANNED.ordinal();
        setFileDurable(isDurable);
        content.attachTo(this);
    }

    /** Reads a record, with which the buffer must end. */
    static Message read(ActiveMQBuffer record, Throwable failure) {
        var placeholder = new LargeAmqpPlaceholder(
                record.readLong(),
                record.readBoolean(),
                record.readLong(),
                record.readNullableSimpleString(),
                AmqpPlaceholder.readExtraProperties(record),
                new UnreadableContent(record, record.readableBytes() - TRAILER_BYTES, failure));
        placeholder.reloadExpiration(record.readLong());
        placeholder.setReencoded(record.readBoolean());
        return placeholder;
    }

    @Override
    public ByteBuf getSavedEncodeBuffer() {
        return Unpooled.wrappedBuffer(content.bytes());
    }

    @Override
    public Message copy(long id, boolean isMove) {
        var copy = new LargeAmqpPlaceholder(id, isDurable(), messageFormat, address, extraProperties, content);
        copy.setStorageManager(getStorageManager());
        copy.setReencoded(isReencoded());
        try {
            getLargeBody().copyInto(copy);
        } catch (Exception e) {
            throw new IllegalStateException("failed to copy the body of large message " + messageID, e);
        }
        return copy;
    }

    /** Returns a new message that is decoded from a copy of the file, or null if that could not be written. */
    @Nullable
    Message copyFromFile(long id) {
        return super.copy(id, false);
    }
}
