/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;

/** Copies stored core messages so that they can be modified for one consumer. */
public final class CoreMessageCopier {
    /** Room for the properties that a delivery adds. A buffer that has to grow is doubled and copied. */
    private static final int HEAD_ROOM_BYTES = 1024;

    private CoreMessageCopier() {}

    /**
     * Copies a message including its body, even if the body is stored in a large message file. OpenWire, STOMP and MQTT
     * need the body in one piece.
     */
    public static ICoreMessage of(ICoreMessage stored) {
        if (!stored.isLargeMessage()) {
            return stored.copy();
        }
        var bytes = Math.toIntExact(StoredBody.storedLength(stored));
        var copy = new CoreMessage(stored.getMessageID(), bytes + stored.getEncodeSize() + HEAD_ROOM_BYTES);
        copy.moveHeadersAndProperties(stored);
        var body = copy.getBodyBuffer();
        StoredBody.readStored(stored, body.byteBuf().array(), body.writerIndex(), bytes);
        body.writerIndex(body.writerIndex() + bytes);
        return copy;
    }

    /**
     * Returns the message with an uncompressed body. Artemis' AMQP converter would cut a compressed bytes message to its
     * compressed length.
     */
    static ICoreMessage inflated(ICoreMessage stored) {
        if (!StoredBody.isCompressed(stored)) {
            return withoutFalseCompression(stored, CoreMessageCopier::of);
        }
        var copy = withoutBody(stored);
        copy.removeProperty(Message.HDR_LARGE_COMPRESSED);
        var body = stored.getDataBuffer();
        copy.getBodyBuffer().writeBytes(body, body.readableBytes());
        return copy;
    }

    private static ICoreMessage withoutFalseCompression(ICoreMessage stored, UnaryOperator<ICoreMessage> copier) {
        var compressed = stored.getObjectProperty(Message.HDR_LARGE_COMPRESSED);
        if (compressed == null || compressed.equals(false) || StoredBody.isCompressed(stored)) {
            return stored;
        }
        var copy = copier.apply(stored);
        copy.removeProperty(Message.HDR_LARGE_COMPRESSED);
        return copy;
    }

    /** Returns the message, or a corrected copy if a core client would mistake it for a compressed one or for an end marker. */
    static ICoreMessage withoutFalseMarks(ICoreMessage stored, UnaryOperator<ICoreMessage> copier) {
        var shown = withoutFalseCompression(stored, copier);
        if (stored.containsProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE)
                && !BrowserEndMarkers.isMarker(stored)) {
            shown = copier.apply(shown);
            shown.removeProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE);
        }
        return shown;
    }

    /** Copies a message, omitting the body if it is a large message. */
    static ICoreMessage head(ICoreMessage stored) {
        return stored.isLargeMessage() ? withoutBody(stored) : stored.copy();
    }

    public static CoreMessage withoutBody(ICoreMessage stored) {
        var head = new CoreMessage(stored.getMessageID(), 0);
        head.moveHeadersAndProperties(stored);
        return head;
    }
}
