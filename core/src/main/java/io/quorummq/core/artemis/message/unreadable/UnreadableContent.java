/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.convert.InternalProperties;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.utils.DataConstants;
import org.jspecify.annotations.Nullable;

/**
 * The part of a stored message that could not be decoded. The engine gets an empty placeholder with the message's id and
 * address instead, which it can count, move and delete. Storing a placeholder stores this content again, in its format.
 */
public final class UnreadableContent {
    /** The property in which the placeholder of a large core message has the encoded header. */
    private static final SimpleString HEADER = SimpleString.of(InternalProperties.PREFIX + "UNREADABLE_HEADER");

    private final byte[] bytes;
    private final String reason;

    /** Takes the given number of bytes from a record. */
    UnreadableContent(ActiveMQBuffer record, int length, Throwable failure) {
        this(ByteBufUtil.getBytes(record.byteBuf().readSlice(length)), MessageProbe.describe(failure));
    }

    private UnreadableContent(byte[] bytes, String reason) {
        this.bytes = bytes;
        this.reason = reason;
    }

    /** Returns the content if the message is a placeholder. */
    public static Optional<UnreadableContent> of(Message message) {
        if (message.isLargeMessage() && isImitatedBy(message)) {
            var header = (byte[]) message.getObjectProperty(HEADER);
            return Optional.of(new UnreadableContent(header, "the properties are malformed"));
        }
        return Optional.ofNullable((UnreadableContent) message.getUserContext(UnreadableContent.class));
    }

    /** Returns whether the message would be taken for a placeholder if the engine stored it as a large message. */
    static boolean isImitatedBy(Message message) {
        return message instanceof CoreMessage && message.getObjectProperty(HEADER) instanceof byte[];
    }

    void attachTo(Message placeholder) {
        placeholder.setUserContext(UnreadableContent.class, this);
    }

    /** Artemis' class for large core messages cannot be extended, so their placeholder keeps the content in a property. */
    public void attachToLargeCore(Message placeholder) {
        placeholder.putBytesProperty(HEADER, bytes);
    }

    byte[] bytes() {
        return bytes;
    }

    public String reason() {
        return reason;
    }

    /** Searches the content of a core message for a binary property that the broker has set. */
    public byte @Nullable [] findCoreProperty(SimpleString name) {
        var prefix = Unpooled.buffer();
        SimpleString.writeSimpleString(prefix, name);
        prefix.writeByte(DataConstants.BYTES);
        var rest = Unpooled.wrappedBuffer(bytes);
        var start = ByteBufUtil.indexOf(prefix, rest);
        // With two occurrences, one is the producer's.
        if (start < 0 || ByteBufUtil.indexOf(prefix, rest.skipBytes(start + prefix.readableBytes())) >= 0) {
            return null;
        }
        var length = rest.isReadable(Integer.BYTES) ? rest.readInt() : -1;
        return length >= 0 && rest.isReadable(length) ? ByteBufUtil.getBytes(rest.readSlice(length)) : null;
    }

    int persistSize() {
        return Integer.BYTES + bytes.length;
    }

    void persist(ActiveMQBuffer record) {
        record.writeInt(bytes.length);
        record.writeBytes(bytes);
    }
}
