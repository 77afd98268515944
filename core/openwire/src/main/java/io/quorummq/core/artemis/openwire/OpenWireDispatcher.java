/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.convert.BrowserEndMarkers;
import io.quorummq.core.artemis.message.convert.CoreMessageCopier;
import io.quorummq.core.artemis.message.convert.EncodingFailures;
import io.quorummq.core.artemis.message.convert.PreparedMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntSupplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireMessageConverter;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link PreparedMessage} to an OpenWire consumer. It intercepts the command that Artemis creates for the placeholder,
 * and writes the frame with the real body instead. Each connection has one instance.
 */
final class OpenWireDispatcher {
    private static final AttributeKey<OpenWireDispatcher> KEY =
            AttributeKey.valueOf(OpenWireDispatcher.class, "dispatcher");

    /** Below this size, no header field can exceed the 32,766 bytes of UTF-8 that OpenWire allows. */
    private static final int SHORT_HEAD_BYTES_MAX = 20_000;

    /** The message that the thread with this object's monitor is sending, until its command has been intercepted. */
    private @Nullable PreparedMessage current;

    private OpenWireDispatcher() {}

    static OpenWireDispatcher of(RemotingConnection connection) {
        var known = OpenWireCommands.channelOf(connection).attr(KEY);
        if (known.get() == null) {
            known.setIfAbsent(new OpenWireDispatcher());
        }
        return known.get();
    }

    /** Returns the interceptor of outgoing commands. The advisories may send others ahead of a delivery. */
    static OpenWireInterceptor interceptor(ActiveMQServer server, OpenWireReplyAdvisories advisories) {
        return (command, connection) -> {
            if (!(command instanceof MessageDispatch dispatch)) {
                return true;
            }
            var message = of(connection).take();
            advisories.beforeDispatch(dispatch, connection);
            if (message == null) {
                return true;
            }
            try {
                if (server.getRemotingService().getOutgoinInterceptors().stream()
                        .anyMatch(OpenWireDispatcher::isOfUser)) {
                    // They may read and change the body, which must then be one array.
                    dispatch.getMessage().setContent(new ByteSequence(message.bodyAsArray()));
                    return true;
                }
                write(message, dispatch, (OpenWireConnection) connection);
            } catch (IOException | RuntimeException e) {
                // After an exception from an interceptor, Artemis would send the placeholder.
                var _ = connection.asyncFail(new ActiveMQException(
                        "Failed to encode message " + message.getMessageID() + " for OpenWire",
                        e,
                        ActiveMQExceptionType.INTERNAL_ERROR));
            }
            return false;
        };
    }

    private static boolean isOfUser(BaseInterceptor<?> interceptor) {
        return interceptor instanceof OpenWireInterceptor
                && !interceptor.getClass().getPackageName().equals(OpenWireDispatcher.class.getPackageName());
    }

    /** Another thread may send an advisory or the end of a browse at the same time. */
    private @Nullable PreparedMessage take() {
        if (!Thread.holdsLock(this)) {
            return null;
        }
        var message = current;
        current = null;
        return message;
    }

    /**
     * Encodes the head of a message on trial where {@link #dispatch} would not contain a failure. Artemis counts a message with an
     * overlong field as sent, and cancels the timeout of a consumer without prefetch before it converts a message.
     */
    static void requireEncodable(MessageReference ref, AMQConsumer receiver, OpenWireConnection connection) {
        var message = ref.getMessage().toCore();
        if (message.getHeadersAndPropertiesEncodeSize() <= SHORT_HEAD_BYTES_MAX
                && receiver.getInfo().getPrefetchSize() > 0) {
            return;
        }
        var head = CoreMessageCopier.withoutBody(message).setType(Message.DEFAULT_TYPE);
        head.removeProperty(Message.HDR_LARGE_COMPRESSED);
        head.getBodyBuffer().writeByte((byte) 0);
        var format = connection.wireFormat().copy();
        try {
            encode(format, OpenWireMessageConverter.createMessageDispatch(ref, head, format, receiver, null, 0), (byte)
                    0);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("OpenWire cannot encode the headers or properties: " + e, e);
        }
    }

    /** With {@code openwireMaxPacketChunkSize}, Artemis writes a message in chunks, between which no other may be written. */
    synchronized int dispatch(Message message, IntSupplier send) {
        current = message instanceof PreparedMessage prepared ? prepared : null;
        try {
            var size = send.getAsInt();
            // Artemis returns a size even if the connection is closed, and none for the marker that ends a pull.
            if (size == 0 && !BrowserEndMarkers.isMarker(message)) {
                EncodingFailures.report(new IllegalArgumentException(
                        "the OpenWire converter failed; the preceding warning has the reason"));
            }
            return size;
        } finally {
            current = null;
        }
    }

    /** Finds the place of the body by encoding the command with two bodies of one byte. Its length precedes it. */
    private static void write(PreparedMessage message, MessageDispatch command, OpenWireConnection connection)
            throws IOException {
        // The connection's own encoder is locked while it decodes an incoming frame.
        var format = connection.wireFormat().copy();
        var frame = encode(format, command, (byte) 0);
        var at = Arrays.mismatch(frame, encode(format, command, (byte) 1));
        var start = ByteBuffer.wrap(Arrays.copyOf(frame, at));
        start.putInt(0, start.getInt(0) - 1 + message.bodyBytes()).putInt(at - Integer.BYTES, message.bodyBytes());
        var whole = message.bodyBetween(start.array(), Arrays.copyOfRange(frame, at + 1, frame.length));
        connection.getTransportConnection().write(new ChannelBufferWrapper(whole), false, false);
    }

    private static byte[] encode(OpenWireFormat format, MessageDispatch command, byte body) throws IOException {
        command.getMessage().setContent(new ByteSequence(new byte[] {body}));
        return OpenWireCommands.encode(format, command);
    }
}
