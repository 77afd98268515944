/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Greets an OpenWire client, and reads the login from its {@code ConnectionInfo}. The greeting comes from the OpenWire
 * library, like the engine's. The client's commands are read here, because the library would decode any nested object
 * that an unauthenticated client sends.
 */
final class OpenWireOpening implements Opening {

    private static final int CONNECTION_INFO = 3;
    private static final int KEEP_ALIVE_INFO = 10;
    private static final int CONNECTION_CONTROL = 18;

    /** The length, type, magic and version of a {@code WireFormatInfo}. */
    private static final int BYTES_BEFORE_OPTIONS = 17;

    /** The sizes of null, boolean, byte, char, short, int, long, double and float, whose type codes are 0 to 8. */
    private static final int[] WIDTHS = {0, 1, 1, 2, 2, 4, 8, 8, 4};

    private static final int BOOLEAN = 1;
    private static final int STRING = 9;

    private final byte[] greeting;
    private boolean hasGreeted;
    private boolean isNegotiated;
    private boolean isTight;

    OpenWireOpening(byte[] greeting) {
        this.greeting = greeting;
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        if (!hasGreeted) {
            hasGreeted = true;
            responses.writeBytes(greeting);
        }
        for (ByteBuf frame; (frame = Framing.BODY_LENGTH.peek(input)) != null; ) {
            var type = frame.getByte(Integer.BYTES);
            if (!isNegotiated) {
                isTight = wantsTightEncoding(frame.slice().skipBytes(BYTES_BEFORE_OPTIONS));
                isNegotiated = true;
                replay.writeBytes(input, frame.readableBytes());
            } else if (type == CONNECTION_CONTROL) {
                // A client with failover starts with this command when it reconnects.
                replay.writeBytes(input, frame.readableBytes());
            } else if (type == KEEP_ALIVE_INFO) {
                responses.writeBytes(input, frame.readableBytes());
            } else {
                return type == CONNECTION_INFO ? Optional.of(loginOf(frame.skipBytes(Integer.BYTES + 1))) : NO_LOGIN;
            }
        }
        return Optional.empty();
    }

    private static boolean wantsTightEncoding(ByteBuf options) {
        for (var left = options.readBoolean() ? options.skipBytes(Integer.BYTES).readInt() : 0; left > 0; left--) {
            var name = readText(options);
            var type = options.readByte();
            if (type == BOOLEAN && name.equals("TightEncodingEnabled")) {
                return options.readBoolean();
            }
            options.skipBytes(type == STRING ? options.readUnsignedShort() : WIDTHS[type]);
        }
        return false;
    }

    /** These fields start a {@code ConnectionInfo} in every version of the protocol. */
    private PresentedLogin loginOf(ByteBuf info) {
        BooleanSupplier flags = isTight ? readPackedFlags(info) : info::readBoolean;
        info.skipBytes(Integer.BYTES); // The command id
        var _ = flags.getAsBoolean(); // Whether a response is required
        if (flags.getAsBoolean()) {
            readString(info.skipBytes(1), flags); // The connection id, after its type
        }
        readString(info, flags); // The client id
        var password = readString(info, flags);
        return new PresentedLogin(readString(info, flags), password);
    }

    /** The tight encoding puts all booleans of a command before its other fields. */
    private static BooleanSupplier readPackedFlags(ByteBuf info) {
        int first = info.readUnsignedByte();
        var length = switch (first) {
            case 0xC0 -> info.readUnsignedByte();
            case 0x80 -> info.readUnsignedShort();
            default -> first;
        };
        var bits = BitSet.valueOf(ByteBufUtil.getBytes(info.readSlice(length)));
        var positions = IntStream.range(0, length * Byte.SIZE).iterator();
        return () -> bits.get(positions.nextInt());
    }

    /** Returns an empty string for null. */
    private String readString(ByteBuf info, BooleanSupplier flags) {
        if (!flags.getAsBoolean()) {
            return "";
        }
        if (isTight) {
            var _ = flags.getAsBoolean(); // Whether the text is ASCII
        }
        return readText(info);
    }

    private static String readText(ByteBuf bytes) {
        return bytes.readCharSequence(bytes.readUnsignedShort(), UTF_8).toString();
    }

    @Override
    public boolean mayIdle() {
        return isNegotiated;
    }

    @Override
    public Optional<RepeatedOutput> repeatedOutput() {
        return Optional.of(Framing.BODY_LENGTH.firstFrameAfter(0));
    }
}
