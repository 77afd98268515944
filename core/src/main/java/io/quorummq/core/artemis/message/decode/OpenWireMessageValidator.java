/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.OpenWireMessageSize;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates the messages among OpenWire commands. It uses reflection because this module does not depend on OpenWire.
 */
final class OpenWireMessageValidator {
    /** Whether the body of the command that this thread has checked last is to be detached. */
    private static final ThreadLocal<Boolean> DETACHES = ThreadLocal.withInitial(() -> false);

    private final Class<?> messageClass;
    private final Method type;
    private final Method isCompressed;
    private final Method content;
    private final Method properties;
    private final Method decodedProperties;
    private final Method data;
    private final Method offset;
    private final Method length;
    private final int inflatedBytesMax;

    private OpenWireMessageValidator(int inflatedBytesMax) throws ReflectiveOperationException {
        this.inflatedBytesMax = inflatedBytesMax;
        messageClass = Class.forName("org.apache.activemq.command.Message");
        type = messageClass.getMethod("getDataStructureType");
        isCompressed = messageClass.getMethod("isCompressed");
        content = messageClass.getMethod("getContent");
        properties = messageClass.getMethod("getMarshalledProperties");
        decodedProperties = messageClass.getMethod("getProperties");
        data = content.getReturnType().getMethod("getData");
        offset = content.getReturnType().getMethod("getOffset");
        length = content.getReturnType().getMethod("getLength");
    }

    /** Returns a validator, or empty if OpenWire is not installed. */
    static Optional<OpenWireMessageValidator> ifInstalled(int inflatedBytesMax) {
        try {
            return Optional.of(new OpenWireMessageValidator(inflatedBytesMax));
        } catch (ClassNotFoundException notInstalled) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of the OpenWire library is not supported: it lacks a member that message validation needs",
                    e);
        }
    }

    /** Removes the body and the properties of an unsafe message, and marks it to be rejected. */
    void check(Object command) throws ReflectiveOperationException {
        DETACHES.set(false);
        if (!messageClass.isInstance(command)) {
            return;
        }
        try {
            checkProperties(command);
            checkBody(command);
        } catch (UnsafeEncodingException e) {
            markRejected(command, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            markRejected(command, "the body or the properties are malformed");
        }
        removeAddedFields(command);
    }

    /** A Classic producer has them from a consumer of another library. Artemis would prefer them to the message's own. */
    private void removeAddedFields(Object message) throws ReflectiveOperationException {
        if (properties.invoke(message) == null) {
            return;
        }
        Map<String, @Nullable Object> changes;
        try {
            changes = AddedFields.changesOf((Map<?, ?>) decodedProperties.invoke(message));
        } catch (InvocationTargetException malformed) {
            return; // Artemis fails likewise, and rejects the message.
        }
        for (var change : changes.entrySet()) {
            OpenWire.call(message, "getSize"); // Fixes the size that reopens the producer's window.
            if (change.getValue() == null) {
                messageClass.getMethod("removeProperty", String.class).invoke(message, change.getKey());
            } else {
                messageClass
                        .getMethod("setProperty", String.class, Object.class)
                        .invoke(message, change.getKey(), change.getValue());
            }
        }
    }

    private void checkProperties(Object message) throws ReflectiveOperationException, IOException {
        var bytes = properties.invoke(message);
        if (bytes != null) {
            OpenWireEncodingValidator.checkProperties(
                    (byte[]) data.invoke(bytes), (int) offset.invoke(bytes), (int) length.invoke(bytes));
        }
    }

    private void checkBody(Object message) throws ReflectiveOperationException, IOException {
        var bytes = content.invoke(message);
        if (bytes == null) {
            return;
        }
        var kind = (byte) type.invoke(message);
        var array = (byte[]) data.invoke(bytes);
        var from = (int) offset.invoke(bytes);
        var size = (int) length.invoke(bytes);
        var fullSize = size;
        if ((boolean) isCompressed.invoke(message)) {
            fullSize = OpenWireEncodingValidator.checkCompressedBody(kind, array, from, size, inflatedBytesMax);
        } else {
            OpenWireEncodingValidator.checkBody(kind, new ByteArrayInputStream(array, from, size));
        }
        // Artemis reads only the start of a byte array in a compressed stream, and takes the rest for further values.
        var isMisread = kind == OpenWireEncodingValidator.STREAM_MESSAGE && (boolean) isCompressed.invoke(message);
        if (isMisread || fullSize > OpenWire.INLINE_BODY_BYTES_MAX) {
            DETACHES.set(true);
        }
    }

    /** Hides a large body from Artemis' converter, which would hold about ten times its size. */
    void detachBody(Object message) throws ReflectiveOperationException {
        var bytes = DETACHES.get() ? content.invoke(message) : null;
        if (bytes == null) {
            return;
        }
        var array = (byte[]) data.invoke(bytes);
        var from = (int) offset.invoke(bytes);
        var size = (int) length.invoke(bytes);
        var body = size == array.length ? array : Arrays.copyOfRange(array, from, from + size);
        OpenWireMessageSize.hide(message, body);
        messageClass.getMethod("setContent", content.getReturnType()).invoke(message, (Object) null);
        var setProperty = messageClass.getMethod("setProperty", String.class, Object.class);
        setProperty.invoke(message, OpenWire.RAW_BODY.toString(), body);
        setProperty.invoke(message, OpenWire.COMPRESSED, isCompressed.invoke(message));
    }

    private void markRejected(Object message, String reason) throws ReflectiveOperationException {
        messageClass.getMethod("clearBody").invoke(message);
        messageClass.getMethod("clearProperties").invoke(message);
        messageClass
                .getMethod("setProperty", String.class, Object.class)
                .invoke(message, UnsafeMessageInterceptor.REJECTED.toString(), reason);
    }
}
