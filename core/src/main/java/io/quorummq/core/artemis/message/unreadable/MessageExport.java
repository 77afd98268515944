/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.LargeMessagePersister;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;

/**
 * The stored bytes of a message in the encoding of its protocol, read without decoding them. For a large core message, they
 * are its header followed by its body.
 */
public record MessageExport(Message message) {
    /** Returns {@code amqp} or {@code core}. */
    public String format() {
        return message instanceof AMQPMessage ? "amqp" : "core";
    }

    public long size() throws ActiveMQException {
        return inMemory().readableBytes()
                + (message instanceof LargeServerMessage large
                        ? large.getLargeBody().getBodySize()
                        : 0);
    }

    /** Returns up to the given number of bytes, and none at or after the end. This may read a file. */
    public byte[] read(long offset, int bytesMax) throws ActiveMQException {
        var head = inMemory();
        var headBytes = head.readableBytes();
        if (offset < headBytes) {
            return ByteBufUtil.getBytes(
                    head, head.readerIndex() + (int) offset, (int) Math.min(bytesMax, headBytes - offset));
        }
        var bytes = new byte[(int) Math.max(0, Math.min(bytesMax, size() - offset))];
        if (bytes.length == 0) {
            return bytes;
        }
        try (var file = ((LargeServerMessage) message).getLargeBodyReader()) {
            file.open();
            file.position(offset - headBytes);
            return Arrays.copyOf(bytes, file.readInto(ByteBuffer.wrap(bytes)));
        }
    }

    private ByteBuf inMemory() {
        if (message instanceof AMQPLargeMessage) {
            return Unpooled.EMPTY_BUFFER;
        }
        return UnreadableContent.of(message)
                .map(content -> Unpooled.wrappedBuffer(content.bytes()))
                .orElseGet(this::encoded);
    }

    private ByteBuf encoded() {
        var buffer = ActiveMQBuffers.dynamicBuffer(0);
        if (message instanceof LargeServerMessage large) {
            LargeMessagePersister.getInstance().encode(buffer, large);
        } else {
            message.persist(buffer);
            buffer.skipBytes(Integer.BYTES);
        }
        return buffer.byteBuf();
    }
}
