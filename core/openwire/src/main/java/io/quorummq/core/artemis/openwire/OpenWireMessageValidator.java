/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import javax.jms.JMSException;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.jspecify.annotations.Nullable;

/** Validates the messages among OpenWire commands, and hides their large bodies from Artemis' converter. */
final class OpenWireMessageValidator implements OpenWireInterceptor {
    /** Whether the body of the message that a connection has sent last is to be detached. */
    private static final AttributeKey<Boolean> DETACHES =
            AttributeKey.valueOf(OpenWireMessageValidator.class, "detaches");

    private final int inflatedBytesMax;

    /** Creates a validator with the given limit on the decompressed size of a body. */
    OpenWireMessageValidator(long inflatedBytesMax) {
        this.inflatedBytesMax = (int) Math.min(inflatedBytesMax, Integer.MAX_VALUE / 2);
    }

    /** Removes the body and the properties of an unsafe message, and marks it to be rejected. */
    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof Message message) {
            var detaches = OpenWireCommands.channelOf(connection).attr(DETACHES);
            detaches.set(false);
            try {
                checkProperties(message);
                detaches.set(checkBody(message));
            } catch (UnsafeEncodingException e) {
                markRejected(message, String.valueOf(e.getMessage()));
            } catch (IOException e) {
                markRejected(message, "the body or the properties are malformed");
            }
            removeAddedFields(message);
        }
        return true;
    }

    /** A Classic producer has them from a consumer of another library. Artemis would prefer them to the message's own. */
    private static void removeAddedFields(Message message) {
        if (message.getMarshalledProperties() == null) {
            return;
        }
        Map<String, Object> properties;
        try {
            properties = message.getProperties();
        } catch (IOException | RuntimeException malformed) {
            return; // Artemis fails likewise, and rejects the message.
        }
        AddedFields.changesOf(properties).forEach((name, value) -> {
            var _ = message.getSize(); // Fixes the size that reopens the producer's window.
            setProperty(message, name, value);
        });
    }

    private static void checkProperties(Message message) throws IOException {
        var bytes = message.getMarshalledProperties();
        if (bytes != null) {
            OpenWireEncodingValidator.checkProperties(bytes.getData(), bytes.getOffset(), bytes.getLength());
        }
    }

    /** Returns whether the body is to be detached. */
    private boolean checkBody(Message message) throws IOException {
        var bytes = message.getContent();
        if (bytes == null) {
            return false;
        }
        var kind = message.getDataStructureType();
        if (!message.isCompressed()) {
            var hasBigString = OpenWireEncodingValidator.checkBody(
                    kind, new ByteArrayInputStream(bytes.getData(), bytes.getOffset(), bytes.getLength()));
            // Artemis skips a long string in a stream, and takes the next values for it.
            return (hasBigString && kind == CommandTypes.ACTIVEMQ_STREAM_MESSAGE)
                    || bytes.getLength() > OpenWire.INLINE_BODY_BYTES_MAX;
        }
        var fullSize = OpenWireEncodingValidator.checkCompressedBody(
                kind, bytes.getData(), bytes.getOffset(), bytes.getLength(), inflatedBytesMax);

        // A compressed stream may have a long string too.
        return kind == CommandTypes.ACTIVEMQ_STREAM_MESSAGE || fullSize > OpenWire.INLINE_BODY_BYTES_MAX;
    }

    /** Intercepts a validated command, and hides a large body from Artemis' converter, which would hold about ten times its size. */
    static boolean detachIfLarge(Command command, RemotingConnection connection) {
        if (command instanceof Message message
                && message.getContent() != null
                && Boolean.TRUE.equals(
                        OpenWireCommands.channelOf(connection).attr(DETACHES).get())) {
            detachBody(message);
        }
        return true;
    }

    static void detachBody(Message message) {
        var bytes = message.getContent();
        var body = bytes.getLength() == bytes.getData().length
                ? bytes.getData()
                : Arrays.copyOfRange(bytes.getData(), bytes.getOffset(), bytes.getOffset() + bytes.getLength());
        OpenWireMessageSize.hide(message, body);
        message.setContent(null);
        setProperty(message, OpenWire.RAW_BODY.toString(), body);
        setProperty(message, OpenWire.COMPRESSED, message.isCompressed());
    }

    private static void markRejected(Message message, String reason) {
        try {
            message.clearBody();
            message.clearProperties();
        } catch (JMSException e) {
            throw new IllegalStateException("Failed to clear an unsafe message", e);
        }
        setProperty(message, UnsafeMessageInterceptor.REJECTED.toString(), reason);
    }

    /** Sets a property, or removes it if the value is null. */
    private static void setProperty(Message message, String name, @Nullable Object value) {
        try {
            if (value == null) {
                message.removeProperty(name);
            } else {
                message.setProperty(name, value);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to change the property " + name, e);
        }
    }
}
