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
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.utils.DataConstants;
import org.jspecify.annotations.Nullable;

/**
 * Converts the large body of an OpenWire or STOMP message straight into its file, which takes no memory beside the frame. Artemis
 * converts only the rest of the message.
 */
public final class IncomingBody {
    private static final ThreadLocal<byte @Nullable []> STOMP_BODY = new ThreadLocal<>();

    private IncomingBody() {}

    /** Lets Artemis handle a SEND frame, and keeps a large body for {@link #route}. */
    public static @Nullable StompFrame send(StompFrame frame, VersionedStompFrameHandler artemis) {
        var body = frame.getBodyAsBytes();
        if (body != null && body.length > OpenWire.INLINE_BODY_BYTES_MAX) {
            STOMP_BODY.set(body);
            frame.setBody("");
        }
        try {
            return artemis.onSend(frame);
        } finally {
            STOMP_BODY.remove();
        }
    }

    /** Passes a message of any protocol to the router, with its body if that was kept from Artemis. */
    public static RoutingStatus route(ServerSessionImpl session, Message head, Router router) throws Exception {
        var protocol = session.getRemotingConnection().getProtocolName();
        if (OpenWire.PROTOCOL.equals(protocol) || "STOMP".equals(protocol)) {
            // These describe the encoding of a core client. A client that copies them from a delivery sends a plain
            // body.
            head.removeProperty(Message.HDR_LARGE_COMPRESSED);
            if (!head.isLargeMessage()) {
                head.removeProperty(Message.HDR_LARGE_BODY_SIZE);
            }
        }
        var content = contentOf(head, protocol);
        if (content == null) {
            return router.route(CopyableAmqpMessage.adopt(head));
        }

        try {
            return routeAsLarge(session.getStorageManager(), head, file -> BodyEncoder.encode(file, content), router);
        } catch (IOException e) {
            if (!(e.getCause() instanceof ActiveMQAddressFullException diskFull)) {
                throw e;
            }
            DiscardedBody.mark(head, diskFull);
            return router.route(head);
        }
    }

    /** Writes the body to the file of a new large message, and passes that to the router. */
    public static RoutingStatus routeAsLarge(StorageManager storage, Message head, Body body, Router router)
            throws Exception {
        var large = storage.createCoreLargeMessage(storage.generateID(), head);
        try {
            try (var file = new BufferedOutputStream(new FileOutput(large), BodyPieces.PIECE_BYTES)) {
                body.writeTo(file);
            }
            large.toMessage().putLongProperty(Message.HDR_LARGE_BODY_SIZE, StoredBody.length(large.toMessage()));
            return router.route(large.toMessage());
        } catch (Exception e) {
            large.deleteFile();
            throw e;
        }
    }

    private static BodyEncoder.@Nullable Content contentOf(Message head, String protocol) {
        if (OpenWire.PROTOCOL.equals(protocol) && head.removeProperty(OpenWire.RAW_BODY) instanceof byte[] body) {
            var isCompressed = Boolean.TRUE.equals(head.removeProperty(OpenWire.COMPRESSED));
            if (isCompressed) {
                head.putBooleanProperty(OpenWire.COMPRESSED, true); // OpenWire consumers get it compressed again.
            }
            return out -> writeOpenWire(head.toCore().getType(), body, isCompressed, out);
        }
        var body = "STOMP".equals(protocol) ? STOMP_BODY.get() : null;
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

    /** Routes a complete message. */
    public interface Router {
        RoutingStatus route(Message message) throws Exception;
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
