/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.DiscardedBody;
import io.quorummq.core.artemis.message.OpenWire;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.server.CoreLargeServerMessage;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.DataConstants;
import org.jspecify.annotations.Nullable;

/**
 * Converts the large body of an OpenWire or STOMP message straight into its file, which takes no memory beside the frame. Artemis
 * converts only the rest of the message.
 */
public final class IncomingBody {
    private IncomingBody() {}

    /** Removes a large body from a SEND frame and returns it for its {@link Keeper}. Returns null for a small one. */
    public static byte @Nullable [] detach(StompFrame frame) {
        var body = frame.getBodyAsBytes();
        if (body == null || body.length <= OpenWire.INLINE_BODY_BYTES_MAX) {
            return null;
        }
        frame.setBody("");
        return body;
    }

    /** Returns the message of any protocol as it is to be routed, with its body if that was kept from Artemis. */
    public static Message complete(ServerSessionImpl session, Message head) throws Exception {
        var protocol = session.getRemotingConnection().getProtocolName();
        if (OpenWire.PROTOCOL.equals(protocol) || "STOMP".equals(protocol)) {
            // These describe the encoding of a core client. A client that copies them from a delivery sends a plain
            // body.
            head.removeProperty(Message.HDR_LARGE_COMPRESSED);
            if (!head.isLargeMessage()) {
                head.removeProperty(Message.HDR_LARGE_BODY_SIZE);
            }
        }
        var content = contentOf(head, session.getRemotingConnection());
        if (content == null) {
            return CopyableAmqpMessage.adopt(head);
        }

        try {
            return toLarge(session.getStorageManager(), head, file -> BodyEncoder.encode(file, content));
        } catch (IOException e) {
            if (!(e.getCause() instanceof ActiveMQAddressFullException diskFull)) {
                throw e;
            }
            DiscardedBody.mark(head, diskFull);
            return head;
        }
    }

    /** Deletes the file that {@link #complete} has written for a rejected message. Its protocol knows only the head. */
    @SuppressWarnings("ReferenceEquality")
    public static void discard(Message head, Message completed) throws Exception {
        if (completed != head && completed instanceof CoreLargeServerMessage large) {
            large.deleteFile();
        }
    }

    /** Returns a new large message, whose file has the body. */
    public static Message toLarge(StorageManager storage, Message head, Body body) throws Exception {
        var large = storage.createCoreLargeMessage(storage.generateID(), head);
        try {
            try (var file = new BufferedOutputStream(new FileOutput(large), BodyPieces.PIECE_BYTES)) {
                body.writeTo(file);
            }
            large.toMessage().putLongProperty(Message.HDR_LARGE_BODY_SIZE, StoredBody.length(large.toMessage()));
            return large.toMessage();
        } catch (Exception e) {
            large.deleteFile();
            throw e;
        }
    }

    private static BodyEncoder.@Nullable Content contentOf(Message head, RemotingConnection connection) {
        if (OpenWire.PROTOCOL.equals(connection.getProtocolName())
                && head.removeProperty(OpenWire.RAW_BODY) instanceof byte[] body) {
            var isCompressed = Boolean.TRUE.equals(head.removeProperty(OpenWire.COMPRESSED));
            if (isCompressed) {
                head.putBooleanProperty(OpenWire.COMPRESSED, true); // OpenWire consumers get it compressed again.
            }
            return out -> writeOpenWire(head.toCore().getType(), body, isCompressed, out);
        }
        var body = connection instanceof StompConnection stomp && stomp.getFrameHandler() instanceof Keeper keeper
                ? keeper.detachedBody()
                : null;
        return body == null ? null : out -> writeStomp(head.toCore().getType(), body, out);
    }

    private static void writeStomp(byte type, byte[] body, BodyEncoder out) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(body));
        if (type == Message.TEXT_TYPE) {
            writeText(in, body.length, TextEncoding.UTF8, out);
        } else {
            BodyEncoder.copy(in, body.length, out);
        }
    }

    private static void writeOpenWire(byte type, byte[] body, boolean isCompressed, BodyEncoder out)
            throws IOException {
        var raw = new DataInputStream(new ByteArrayInputStream(body));
        var length = isCompressed && type == Message.BYTES_TYPE ? raw.readInt() : body.length;
        try (var in = StoredBody.open(raw, isCompressed)) {
            switch (type) {
                case Message.TEXT_TYPE -> writeText(in, in.readInt(), TextEncoding.OPENWIRE, out);
                case Message.MAP_TYPE, Message.STREAM_TYPE -> new OpenWireValues(in, out).toCore(type, false);
                case Message.BYTES_TYPE -> BodyEncoder.copy(in, length, out);
                case Message.OBJECT_TYPE -> out.writeSized(in::transferTo);
                default -> in.transferTo(out);
            }
        }
    }

    private static void writeText(DataInputStream in, int length, TextEncoding encoding, BodyEncoder out)
            throws IOException {
        out.writeByte(DataConstants.NOT_NULL);
        out.writeSized(text -> encoding.convert(in, length, TextEncoding.CORE, text));
    }

    /** Writes a body in the core encoding. */
    public interface Body {
        void writeTo(OutputStream file) throws IOException;
    }

    /** The frame handler of a STOMP connection. */
    public interface Keeper {
        /** Returns what {@link #detach} has removed from the frame that Artemis is handling. */
        byte @Nullable [] detachedBody();
    }

    private static final class FileOutput extends OutputStream {
        private final LargeServerMessage message;

        FileOutput(LargeServerMessage message) {
            this.message = message;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                message.addBytes(Arrays.copyOfRange(bytes, offset, offset + length));
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() {
            message.releaseResources(true, true);
        }
    }
}
