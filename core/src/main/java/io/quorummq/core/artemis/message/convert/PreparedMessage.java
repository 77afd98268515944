/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorummq.core.artemis.message.OpenWire;
import java.io.IOException;
import java.util.zip.DeflaterOutputStream;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;

/**
 * A message for an OpenWire, STOMP or MQTT consumer whose large body is already in that protocol's form. Artemis sees only a
 * placeholder, and the body is inserted into the frame.
 */
public final class PreparedMessage extends CoreMessage {
    private final BodyPieces body;

    private PreparedMessage(CoreMessage head, BodyPieces body) {
        super(head.encode());
        this.body = body;
    }

    /** Combines the headers and properties of a message with a converted body. A core consumer gets an ordinary message. */
    static ICoreMessage of(ICoreMessage head, BodyPieces body, WireFormat format) throws IOException {
        if (format == WireFormat.OPENWIRE && Boolean.TRUE.equals(head.getObjectProperty(OpenWire.COMPRESSED))) {
            return new PreparedMessage((CoreMessage) head, compressed(head.getType(), body));
        }
        if (format != WireFormat.CORE) {
            return new PreparedMessage((CoreMessage) head, body);
        }
        var whole = new CoreMessage();
        whole.setBuffer(body.bufferBetween(new byte[BODY_OFFSET], new byte[head.getEncodeSize()]));
        whole.moveHeadersAndProperties(head);
        whole.getBodyBuffer().writerIndex(BODY_OFFSET + body.size());
        return whole;
    }

    /** Restores the producer's compression, without which the frame could exceed the consumer's {@code maxFrameSize}. */
    private static BodyPieces compressed(byte type, BodyPieces body) throws IOException {
        var compressed = BodyPieces.of(out -> {
            try (var deflater = new DeflaterOutputStream(out)) {
                body.open().transferTo(deflater);
            }
        });
        return type == BYTES_TYPE ? compressed.withPrefix(body.size()) : compressed;
    }

    public int bodyBytes() {
        return body.size();
    }

    /** Copies the body for an interceptor. */
    public byte[] bodyAsArray() {
        return ByteBufUtil.getBytes(bodyBetween(new byte[0], new byte[0]));
    }

    /** Returns the body between the start and the end of a frame, without copying it. */
    public ByteBuf bodyBetween(byte[] start, byte[] end) {
        return body.bufferBetween(start, end);
    }
}
