/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Builds AMQP encodings of nested values. They are written by hand because a client library would overflow its own
 * stack.
 */
public enum NestedAmqp {
    LISTS {
        @Override
        public byte[] of(int depth) {
            var out = ByteBuffer.allocate(9 * depth + 1);
            while (out.remaining() > 1) {
                out.put((byte) 0xd0).putInt(out.remaining() - 4).putInt(1);
            }
            return out.put(NULL).array();
        }
    },
    MAPS {
        @Override
        public byte[] of(int depth) {
            var out = ByteBuffer.allocate(10 * depth + 1);
            while (out.remaining() > 1) {
                out.put((byte) 0xd1).putInt(out.remaining() - 4).putInt(2).put(TRUE);
            }
            return out.put(NULL).array();
        }
    },
    ARRAYS {
        @Override
        public byte[] of(int depth) {
            var out = ByteBuffer.allocate(9 * depth + 2);
            while (out.remaining() > 2) {
                out.put((byte) 0xf0).putInt(out.remaining() - 4).putInt(1);
            }
            return out.put(hex("5407")).array();
        }
    },
    DESCRIBED {
        @Override
        public byte[] of(int depth) {
            return hex("005301".repeat(depth) + "40");
        }
    },
    DESCRIPTORS {
        @Override
        public byte[] of(int depth) {
            return hex("00".repeat(depth) + "40".repeat(depth + 1));
        }
    };

    public static final String ANNOTATIONS = "005372";
    public static final String PROPERTIES = "005374";
    public static final String VALUE = "005377";
    public static final String FOOTER = "005378";

    private static final byte NULL = 0x40;
    private static final byte TRUE = 0x41;

    public abstract byte[] of(int depth);

    /** Returns 90 KB that decode to 200 million values, using arrays whose elements take no bytes. */
    public static byte[] hugeArrays() {
        var arrays = 5_000;
        var out = ByteBuffer.allocate(90_000);
        out.put((byte) 0xd0).putInt(out.remaining() - 4).putInt(arrays + 1);
        for (var i = 0; i < arrays; i++) {
            out.put((byte) 0xf0).putInt(5).putInt(39_000).put(NULL);
        }
        return out.put((byte) 0xb0).putInt(out.remaining() - 4).array();
    }

    /** Returns a section whose map contains only the given value. */
    public static byte[] mapSection(String section, byte[] value) {
        var key = hex(section.equals(PROPERTIES) ? "a10178" : "a30178");
        var head = ByteBuffer.allocate(9)
                .put((byte) 0xd1)
                .putInt(4 + key.length + value.length)
                .putInt(2);
        return join(hex(section), head.array(), key, value);
    }

    public static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    public static byte[] join(byte[]... parts) {
        var out = new ByteArrayOutputStream();
        for (var part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}
