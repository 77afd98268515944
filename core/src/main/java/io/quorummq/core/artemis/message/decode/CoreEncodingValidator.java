/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.netty.buffer.ByteBuf;
import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.utils.DataConstants;

/**
 * Checks the values of core messages, and throws {@link UnsafeEncodingException} if they are too numerous or declare
 * more bytes than are present. Artemis allocates a byte array before it reads the contents. Core values cannot be
 * nested.
 */
public final class CoreEncodingValidator {
    private static final int VALUES_MAX = 500_000;
    private static final String BODY = "the body";

    private CoreEncodingValidator() {}

    /** Checks the properties of a message that was just received or loaded, before their first use decodes them. */
    public static void checkProperties(CoreMessage message) {
        var position = (int) ArtemisFields.CORE_PROPERTIES_POSITION.get(message);
        if (position >= 0 && message.getBuffer() != null) {
            map(message.getBuffer().duplicate().readerIndex(position), "the properties");
        }
    }

    /** Checks the uncompressed body of a message of this type. The buffer's position is unchanged. */
    public static void checkBody(byte type, ActiveMQBuffer body) {
        if (!body.readable()) {
            return;
        }
        var start = body.readerIndex();
        try {
            switch (type) {
                case Message.MAP_TYPE -> map(body.byteBuf(), BODY);
                case Message.STREAM_TYPE -> stream(body);
                case Message.OBJECT_TYPE -> bytes(body.byteBuf(), BODY);
                default -> {}
            }
        } finally {
            body.readerIndex(start);
        }
    }

    static void map(ByteBuf in, String part) {
        if (in.readByte() == DataConstants.NULL) {
            return;
        }
        var count = in.readInt();
        if (count > VALUES_MAX) {
            throw UnsafeEncodingException.tooMany(part, VALUES_MAX);
        }
        for (var i = 0; i < count; i++) {
            bytes(in, part);
            value(in.readByte(), in, part);
        }
    }

    private static void stream(ActiveMQBuffer in) {
        for (var count = 0; in.readable(); count++) {
            if (count == VALUES_MAX) {
                throw UnsafeEncodingException.tooMany(BODY, VALUES_MAX);
            }
            var type = in.readByte();
            if (type == DataConstants.STRING) {
                string(in);
            } else {
                value(type, in.byteBuf(), BODY);
            }
        }
    }

    /** A string has several encodings, and Artemis checks their lengths. */
    private static void string(ActiveMQBuffer in) {
        try {
            in.readNullableString();
        } catch (InternalError invalidByte) {
            throw new UnsafeEncodingException("a string in " + BODY + " is not valid UTF-8");
        }
    }

    private static void value(byte type, ByteBuf in, String part) {
        switch (type) {
            case DataConstants.NULL -> {}
            case DataConstants.BOOLEAN, DataConstants.BYTE -> in.skipBytes(Byte.BYTES);
            case DataConstants.SHORT, DataConstants.CHAR -> in.skipBytes(Short.BYTES);
            case DataConstants.INT, DataConstants.FLOAT -> in.skipBytes(Integer.BYTES);
            case DataConstants.LONG, DataConstants.DOUBLE -> in.skipBytes(Long.BYTES);
            case DataConstants.BYTES, DataConstants.STRING -> bytes(in, part);
            default -> throw new UnsafeEncodingException("a value in " + part + " has the unknown type " + type);
        }
    }

    static void bytes(ByteBuf in, String part) {
        var length = in.readInt();
        if (length < 0 || length > in.readableBytes()) {
            throw UnsafeEncodingException.tooLong(part, length, in.readableBytes());
        }
        in.skipBytes(length);
    }
}
