/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/** Reads the login from an MQTT client's CONNECT packet. The client waits for nothing before it sends that. */
final class MqttOpening implements Opening {
    private static final int VERSION_WITH_PROPERTIES = 5;
    private static final int USER_FLAG = 0x80;
    private static final int PASSWORD_FLAG = 0x40;
    private static final int WILL_FLAG = 0x04;
    private static final int LENGTH_BYTES_MAX = 4;

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        // The header by which the protocol was recognized includes the length.
        var bytes = input.slice().skipBytes(1);
        var length = variableInteger(bytes);
        return bytes.isReadable(length) ? login(bytes.readSlice(length)) : Optional.empty();
    }

    private static Optional<PresentedLogin> login(ByteBuf connect) {
        skipField(connect); // The protocol name.
        var hasProperties = connect.readUnsignedByte() == VERSION_WITH_PROPERTIES;
        var flags = connect.readUnsignedByte();
        if ((flags & (USER_FLAG | PASSWORD_FLAG)) == 0) {
            return NO_LOGIN;
        }
        connect.skipBytes(Short.BYTES); // The keep alive.
        if (hasProperties) {
            connect.skipBytes(variableInteger(connect));
        }
        skipField(connect); // The client id.
        if ((flags & WILL_FLAG) != 0) {
            if (hasProperties) {
                connect.skipBytes(variableInteger(connect));
            }
            skipField(connect); // The topic of the will.
            skipField(connect); // Its payload.
        }
        var user = (flags & USER_FLAG) == 0 ? "" : readField(connect);
        return Optional.of(new PresentedLogin(user, (flags & PASSWORD_FLAG) == 0 ? "" : readField(connect)));
    }

    private static String readField(ByteBuf bytes) {
        return bytes.readSlice(bytes.readUnsignedShort()).toString(UTF_8);
    }

    private static void skipField(ByteBuf bytes) {
        bytes.skipBytes(bytes.readUnsignedShort());
    }

    private static int variableInteger(ByteBuf bytes) {
        var value = 0;
        for (var i = 0; i < LENGTH_BYTES_MAX; i++) {
            var next = bytes.readUnsignedByte();
            value |= (next & 0x7f) << (7 * i);
            if (next < 0x80) {
                return value;
            }
        }
        throw new IllegalArgumentException("a length has more than " + LENGTH_BYTES_MAX + " bytes");
    }
}
