/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.ReadableBuffer;

/**
 * Scans AMQP values without decoding them, and throws {@link UnsafeEncodingException} if they are nested too deeply or
 * are too numerous. It follows the element counts and ignores the sizes of lists, maps and arrays. An
 * encoding that is merely truncated or malformed passes, because Proton fails at the same position after a limited
 * amount of work.
 */
public final class AmqpEncodingValidator {
    /**
     * The nesting limit for everything except the body. These values stay in memory in decoded form and are encoded
     * again.
     */
    private static final int METADATA_DEPTH_MAX = 32;

    private static final int METADATA_VALUES_MAX = 20_000;
    private static final int BODY_DEPTH_MAX = 1_000;
    private static final int BODY_VALUES_MAX = 500_000;

    /** The maximum size of a symbol. */
    private static final int SYMBOL_BYTES_MAX = 1024;

    private static final long DATA = 0x75;
    private static final long AMQP_VALUE = 0x77;
    private static final Set<String> BODY_NAMES =
            Set.of("amqp:data:binary", "amqp:amqp-sequence:list", "amqp:amqp-value:*");
    private static final int BODY_NAME_LENGTH_MAX = 23;

    private final ReadableBuffer in;
    private final String part;
    private final int depthMax;
    private final int valuesMax;
    private long values;

    private AmqpEncodingValidator(ReadableBuffer in, String part, int depthMax, int valuesMax) {
        this.in = in;
        this.part = part;
        this.depthMax = depthMax;
        this.valuesMax = valuesMax;
    }

    private static AmqpEncodingValidator metadata(ReadableBuffer in, String part) {
        return new AmqpEncodingValidator(in, part, METADATA_DEPTH_MAX, METADATA_VALUES_MAX);
    }

    /** Checks the performative at the start of a frame's body. The buffer's position is unchanged. */
    public static void checkFrame(ReadableBuffer frame) {
        var start = frame.position();
        try {
            metadata(frame, "the frame").value(0);
        } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
            // Proton will report the truncation.
        } finally {
            frame.position(start);
        }
    }

    /**
     * Checks the sections before the body, which are decoded for every message.
     *
     * @param message the encoded message, which is left positioned at the start of the body
     * @return false if the buffer ends before a body starts
     */
    public static boolean checkHead(ReadableBuffer message) {
        var head = metadata(message, "the annotations or properties");
        try {
            while (message.hasRemaining()) {
                if (head.isAtBody()) {
                    return true;
                }
                head.charge(1);
                head.value(0);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
            // More data may follow. If not, Proton will report the truncation.
        }
        return false;
    }

    /** Checks the body and the footer of a whole message. The buffer's position is unchanged. */
    public static void checkBody(ReadableBuffer message) {
        var start = message.position();
        var body = new AmqpEncodingValidator(message, "the body", BODY_DEPTH_MAX, BODY_VALUES_MAX);
        var footer = metadata(message, "the footer");
        try {
            while (message.hasRemaining()) {
                var section = body.isAtBody() ? body : footer;
                section.charge(1);
                section.value(0);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
            // Proton will report the truncation.
        } finally {
            message.position(start);
        }
    }

    private boolean isAtBody() {
        var start = in.position();
        try {
            return in.get() == EncodingCodes.DESCRIBED_TYPE_INDICATOR
                    && switch (in.get()) {
                        case EncodingCodes.SMALLULONG -> isBody(in.get());
                        case EncodingCodes.ULONG -> isBody(in.getLong());
                        case EncodingCodes.SYM8 -> isBodyName(Byte.toUnsignedInt(in.get()));
                        case EncodingCodes.SYM32 -> isBodyName(in.getInt());
                        default -> false;
                    };
        } finally {
            in.position(start);
        }
    }

    private static boolean isBody(long descriptor) {
        return descriptor >= DATA && descriptor <= AMQP_VALUE;
    }

    private boolean isBodyName(int length) {
        if (length < 0 || length > BODY_NAME_LENGTH_MAX || length > in.remaining()) {
            return false;
        }
        var name = new byte[length];
        in.get(name);
        return BODY_NAMES.contains(new String(name, StandardCharsets.US_ASCII));
    }

    private void value(int depth) {
        elements(1, depth);
    }

    /**
     * Scans values that share one constructor, such as the elements of an array. Each descriptor counts as a nesting
     * level and as a value.
     */
    private void elements(long count, int depth) {
        var level = depth;
        var code = in.get();
        while (code == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            if (count != 1 && level > depth) {
                // Proton decodes some of these as if every element had its own constructor
                throw new UnsafeEncodingException("an array in " + part + " has several descriptors; allowed: one");
            }
            level = deeper(level);
            charge(count);
            value(level);
            code = in.get();
        }
        for (var i = 0L; i < count; i++) {
            content(code, level);
        }
    }

    /** Scans the content of one value. The upper four bits of the format code determine its layout (AMQP 1.0, 1.2). */
    private void content(byte code, int depth) {
        var category = Byte.toUnsignedInt(code) >> 4;
        switch (category) {
            case 0x4 -> {}
            case 0x5, 0x6, 0x7, 0x8, 0x9 -> skip(1L << (category - 0x5));
            case 0xa, 0xb -> variable(code, number(category));
            case 0xc, 0xd -> compound(code, count(category), deeper(depth));
            case 0xe, 0xf -> elements(count(category), deeper(depth));
            default -> throw new BufferUnderflowException();
        }
    }

    private void variable(byte code, long bytes) {
        if (code == EncodingCodes.SYM32 && bytes > SYMBOL_BYTES_MAX) {
            throw new UnsafeEncodingException(
                    "a symbol in " + part + " has " + bytes + " bytes; allowed: up to " + SYMBOL_BYTES_MAX);
        }
        skip(bytes);
    }

    private void compound(byte code, long count, int depth) {
        if ((code == EncodingCodes.MAP8 || code == EncodingCodes.MAP32) && count % 2 != 0) {
            // Proton would leave the last element unread, and would then decode the rest differently from how it is
            // checked here.
            throw new UnsafeEncodingException(
                    "a map in " + part + " has " + count + " elements; allowed: an even number");
        }
        for (var i = 0L; i < count; i++) {
            value(depth);
        }
    }

    /**
     * Reads an element count and charges it immediately, because that is when Proton allocates memory for the elements.
     */
    private long count(int category) {
        number(category);
        var count = number(category);
        charge(count);
        return count;
    }

    private long number(int category) {
        return category % 2 == 0 ? Byte.toUnsignedInt(in.get()) : Integer.toUnsignedLong(in.getInt());
    }

    private void skip(long bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + (int) bytes);
    }

    private void charge(long count) {
        values += count;
        if (values > valuesMax) {
            throw UnsafeEncodingException.tooMany(part, valuesMax);
        }
    }

    /**
     * Returns the next nesting level, or throws if it exceeds the limit. The descriptor of the section or frame itself
     * is not counted.
     */
    private int deeper(int depth) {
        if (depth > depthMax) {
            throw UnsafeEncodingException.tooDeep(part, depthMax);
        }
        return depth + 1;
    }
}
