/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.BareSections;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServerLogger;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.jspecify.annotations.Nullable;

/**
 * A large AMQP message whose copies are as complete as those of the {@link MessageCopier}. Artemis has no hook for the copy
 * that it makes when a message expires or its management API moves one.
 */
public final class CopyableAmqpMessage extends AMQPLargeMessage {
    public CopyableAmqpMessage(
            long id, long format, @Nullable CoreMessageObjectPools pools, @Nullable StorageManager storage) {
        super(id, format, null, pools, storage);
    }

    private CopyableAmqpMessage(AMQPLargeMessage received) {
        super(
                received.getMessageID(),
                received.getMessageFormat(),
                received.getExtraProperties(),
                null,
                received.getStorageManager(),
                received.getLargeBody());
        var sections = received.getSavedEncodeBuffer();
        try {
            readSavedEncoding(sections.duplicate());
        } finally {
            received.releaseEncodedBufferAfterWrite();
        }
        reloadExpiration(received.getExpiration());
        setReencoded(received.isReencoded());
        setConnectionID(received.getConnectionID());
        getLargeBody().setMessage(this);
    }

    /**
     * Takes over the file of a large message that Artemis' own reader has received, as on a federation link, before it is
     * routed. Returns any other message as it is.
     */
    static Message adopt(Message received) {
        return received.getClass() == AMQPLargeMessage.class
                ? new CopyableAmqpMessage((AMQPLargeMessage) received)
                : received;
    }

    /** Reads a record of Artemis' {@code AMQPLargeMessagePersister}. Early versions of it end after the sections. */
    public static Message read(ActiveMQBuffer record) {
        var id = record.readLong();
        var isDurable = record.readBoolean();
        var message = new CopyableAmqpMessage(id, record.readLong(), null, null);
        message.setFileDurable(isDurable);
        var address = record.readNullableSimpleString();
        if (record.readInt() != 0) {
            message.createExtraProperties().decode(record.byteBuf());
        }
        if (address != null) {
            message.setAddress(address);
        }
        message.readSavedEncoding(record.byteBuf());
        if (record.readableBytes() >= Long.BYTES) {
            message.reloadExpiration(record.readLong());
        }
        message.setReencoded(record.readable() && record.readBoolean());
        return message;
    }

    /** Artemis reads the unsigned priority of the header as a signed one. */
    @Override
    protected void readSavedEncoding(ByteBuf sections) {
        super.readSavedEncoding(sections);
        if (header != null && header.getPriority() != null) {
            priority = (byte) Math.min(header.getPriority().intValue(), MAX_MESSAGE_PRIORITY);
        }
    }

    /** Like Artemis, returns null if the file cannot be copied. */
    @Override
    public @Nullable Message copy(long id, boolean isMove) {
        var copy = new CopyableAmqpMessage(id, messageFormat, coreMessageObjectPools, getStorageManager());
        copy.setDurable(isDurable());
        var skipped = new AtomicInteger();
        try {
            if (getStorageManager() instanceof MessageCopier.Space space) {
                space.beginCopy(this, copy);
            }
            var head = isMove ? newHeaderWithoutExpiry(skipped) : null;
            getLargeBody().copyInto(copy, head, skipped.get());
            copy.releaseResources(true, true);
            MessageCopier.copyAdditions(this, copy);
            return copy;
        } catch (Exception e) {
            ActiveMQServerLogger.LOGGER.lareMessageErrorCopying(this, e);
            return null;
        }
    }

    /** Replaces only the header if it can. Artemis also encodes the properties again. */
    @Override
    protected @Nullable ByteBuf newHeaderWithoutExpiry(AtomicInteger skipped) {
        if (properties != null && properties.getAbsoluteExpiryTime() != null) {
            return super.newHeaderWithoutExpiry(skipped);
        }
        if (header == null) {
            return null;
        }
        var unlimited = new Header(header);
        unlimited.setTtl(null);
        skipped.set(getPositionAfterDeliveryAnnotations());
        return Unpooled.wrappedBuffer(BareSections.written(unlimited));
    }
}
