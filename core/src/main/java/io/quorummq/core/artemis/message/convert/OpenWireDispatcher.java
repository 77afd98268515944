/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static io.quorummq.core.artemis.message.OpenWire.call;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.OpenWire;
import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link PreparedMessage} to an OpenWire consumer. It intercepts the command that Artemis creates for the placeholder,
 * and writes the frame with the real body instead. It uses reflection, because this module does not depend on OpenWire.
 */
public final class OpenWireDispatcher {
    private static final ThreadLocal<@Nullable PreparedMessage> CURRENT = new ThreadLocal<>();
    private static final AttributeKey<Object> LOCK = AttributeKey.valueOf(OpenWireDispatcher.class, "lock");

    /** Below this size, no header field can exceed the 32,766 bytes of UTF-8 that OpenWire allows. */
    private static final int SHORT_HEAD_BYTES_MAX = 20_000;

    private static final String CONVERTER =
            "org.apache.activemq.artemis.core.protocol.openwire.OpenWireMessageConverter";

    private OpenWireDispatcher() {}

    /**
     * Returns an interceptor for outgoing commands, or empty if OpenWire is not installed.
     *
     * @param beforeDispatch sees each delivery first, and may send others ahead of it
     */
    public static Optional<BaseInterceptor<?>> interceptor(
            ActiveMQServer server, BiConsumer<Object, RemotingConnection> beforeDispatch) {
        return OpenWire.interceptor((command, connection) -> {
            if (!command.getClass().getSimpleName().equals("MessageDispatch")) {
                return true;
            }
            var message = CURRENT.get();
            CURRENT.remove();
            beforeDispatch.accept(command, connection);
            if (message == null) {
                return true;
            }
            try {
                if (server.getRemotingService().getOutgoinInterceptors().stream()
                        .anyMatch(OpenWire::isUserInterceptor)) {
                    // They may read and change the body, which must then be one array.
                    setContent(command, message.bodyAsArray());
                    return true;
                }
                write(message, command, connection);
            } catch (ReflectiveOperationException | RuntimeException e) {
                // After an exception from an interceptor, Artemis would send the placeholder.
                var unused = connection.asyncFail(new ActiveMQException(
                        "Failed to encode message " + message.getMessageID() + " for OpenWire",
                        e,
                        ActiveMQExceptionType.INTERNAL_ERROR));
            }
            return false;
        });
    }

    /**
     * Encodes the head of a message on trial where {@link #dispatch} would not contain a failure. Artemis counts a message with an
     * overlong field as sent, and cancels the timeout of a consumer without prefetch before it converts a message.
     */
    static void requireEncodable(MessageReference ref, ServerConsumer consumer, SessionCallback session)
            throws ReflectiveOperationException {
        var message = ref.getMessage().toCore();
        var receiver = consumer.getProtocolData();
        if (message.getHeadersAndPropertiesEncodeSize() <= SHORT_HEAD_BYTES_MAX
                && (int) call(call(receiver, "getInfo"), "getPrefetchSize") > 0) {
            return;
        }
        var head = CoreMessageCopier.withoutBody(message).setType(Message.DEFAULT_TYPE);
        head.removeProperty(Message.HDR_LARGE_COMPRESSED);
        head.getBodyBuffer().writeByte((byte) 0);
        var format = call(call(call(session, "getConnection"), "wireFormat"), "copy");
        var converter = Arrays.stream(Class.forName(CONVERTER).getMethods())
                .filter(method -> method.getName().equals("createMessageDispatch"))
                .findAny()
                .orElseThrow();
        try {
            encode(format, converter.invoke(null, ref, head, format, receiver, null, 0L), (byte) 0);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException("OpenWire cannot encode the headers or properties: " + e.getCause(), e);
        }
    }

    static int dispatch(Message message, Connection transport, IntSupplier send) {
        CURRENT.set(message instanceof PreparedMessage prepared ? prepared : null);
        try {
            // With openwireMaxPacketChunkSize, Artemis writes a message in chunks, between which no other may be
            // written.
            synchronized (lockOf(transport)) {
                var size = send.getAsInt();
                // Artemis returns a size even if the connection is closed, and none for the marker that ends a pull.
                if (size == 0 && !BrowserEndMarkers.isMarker(message)) {
                    EncodingFailures.report(new IllegalArgumentException(
                            "the OpenWire converter failed; the preceding warning has the reason"));
                }
                return size;
            }
        } finally {
            CURRENT.remove();
        }
    }

    private static Object lockOf(Connection transport) {
        var lock = new Object();
        return transport instanceof NettyConnection netty
                ? Objects.requireNonNullElse(netty.getChannel().attr(LOCK).setIfAbsent(lock), lock)
                : lock;
    }

    /** Finds the place of the body by encoding the command with two bodies of one byte. Its length precedes it. */
    private static void write(PreparedMessage message, Object command, RemotingConnection connection)
            throws ReflectiveOperationException {
        // The connection's own encoder is locked while it decodes an incoming frame.
        var format = call(call(connection, "wireFormat"), "copy");
        var frame = encode(format, command, (byte) 0);
        var at = Arrays.mismatch(frame, encode(format, command, (byte) 1));
        var start = ByteBuffer.wrap(Arrays.copyOf(frame, at));
        start.putInt(0, start.getInt(0) - 1 + message.bodyBytes()).putInt(at - Integer.BYTES, message.bodyBytes());
        var whole = message.bodyBetween(start.array(), Arrays.copyOfRange(frame, at + 1, frame.length));
        connection.getTransportConnection().write(new ChannelBufferWrapper(whole), false, false);
    }

    private static void setContent(Object command, byte[] body) throws ReflectiveOperationException {
        var message = call(command, "getMessage");
        var bytes = message.getClass().getMethod("getContent").getReturnType();
        message.getClass()
                .getMethod("setContent", bytes)
                .invoke(message, bytes.getConstructor(byte[].class).newInstance((Object) body));
    }

    private static byte[] encode(Object format, Object command, byte body) throws ReflectiveOperationException {
        setContent(command, new byte[] {body});
        var frame = new ByteArrayOutputStream();
        format.getClass()
                .getMethod("marshal", Object.class, DataOutput.class)
                .invoke(format, command, new DataOutputStream(frame));
        return frame.toByteArray();
    }
}
