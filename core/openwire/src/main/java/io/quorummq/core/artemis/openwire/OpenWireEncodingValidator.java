/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.CommandTypes;

/**
 * Scans the properties or body of an OpenWire message, and throws {@link UnsafeEncodingException} if values are nested
 * too deeply, are too numerous or declare more bytes than are present, or if the body decompresses to too many bytes.
 */
final class OpenWireEncodingValidator {
    private static final int DEPTH_MAX = 100;
    private static final int VALUES_MAX = 500_000;
    private static final String BODY = "the body";

    /**
     * The sizes in bytes of null, boolean, byte, char, short, int, long, double and float, whose type codes are 0 to 8.
     */
    private static final int[] WIDTHS = {0, 1, 1, 2, 2, 4, 8, 8, 4};

    private static final int STRING = 9;
    private static final int BYTE_ARRAY = 10;
    private static final int MAP = 11;
    private static final int LIST = 12;
    private static final int BIG_STRING = 13;

    private final DataInputStream in;
    private final String part;
    private long values;
    private boolean hasBigString;

    private OpenWireEncodingValidator(InputStream bytes, String part) {
        this.in = new DataInputStream(bytes);
        this.part = part;
    }

    static void checkProperties(byte[] bytes, int offset, int length) throws IOException {
        new OpenWireEncodingValidator(new ByteArrayInputStream(bytes, offset, length), "the properties").map(0);
    }

    /** Checks a body, and returns whether one of its values has the encoding of a long string. */
    static boolean checkBody(int type, InputStream bytes) throws IOException {
        var body = new OpenWireEncodingValidator(bytes, BODY);
        switch (type) {
            case CommandTypes.ACTIVEMQ_MAP_MESSAGE -> body.map(0);
            case CommandTypes.ACTIVEMQ_STREAM_MESSAGE -> body.stream();
            case CommandTypes.ACTIVEMQ_TEXT_MESSAGE -> body.bytes();
            default -> {}
        }
        return body.hasBigString;
    }

    /**
     * Checks a compressed body and returns its full size. A compressed bytes message starts with its uncompressed length, for which Artemis
     * allocates memory.
     */
    static int checkCompressedBody(int type, byte[] bytes, int offset, int length, int bytesMax) throws IOException {
        InputStream compressed = new ByteArrayInputStream(bytes, offset, length);
        if (type == CommandTypes.ACTIVEMQ_BYTES_MESSAGE) {
            var claimed = new DataInputStream(compressed).readInt();
            if (claimed > bytesMax) {
                throw UnsafeEncodingException.tooLong(BODY, claimed, bytesMax);
            }
            return claimed;
        }
        int size;
        try (var inflater = new InflaterInputStream(compressed)) {
            size = (int) inflater.skip(bytesMax + 1L);
        }
        if (size > bytesMax) {
            throw new UnsafeEncodingException(
                    "the compressed body is too large; allowed: up to " + bytesMax + " bytes after decompression");
        }
        compressed.reset();
        try (var inflater = new InflaterInputStream(compressed) {
            @Override
            public int available() {
                return size - (int) inf.getBytesWritten();
            }
        }) {
            checkBody(type, new BufferedInputStream(inflater));
        }
        return size;
    }

    private void map(int depth) throws IOException {
        for (var left = count(depth); left > 0; left--) {
            in.skipNBytes(in.readUnsignedShort());
            value(in.readByte(), depth + 1);
        }
    }

    private void list(int depth) throws IOException {
        for (var left = count(depth); left > 0; left--) {
            value(in.readByte(), depth + 1);
        }
    }

    /** Scans a stream body. Artemis ignores the type codes of maps and lists in a stream and continues reading. */
    private void stream() throws IOException {
        for (var type = in.read(); type >= 0; type = in.read()) {
            if (type != MAP && type != LIST) {
                value(type, 0);
            }
        }
    }

    private int count(int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw UnsafeEncodingException.tooDeep(part, DEPTH_MAX);
        }
        var count = in.readInt();
        values += Math.max(0, count);
        if (values > VALUES_MAX) {
            throw UnsafeEncodingException.tooMany(part, VALUES_MAX);
        }
        return count;
    }

    private void value(int type, int depth) throws IOException {
        hasBigString |= type == BIG_STRING;
        switch (type) {
            case STRING -> in.skipNBytes(in.readUnsignedShort());
            case BYTE_ARRAY, BIG_STRING -> bytes();
            case MAP -> map(depth);
            case LIST -> list(depth);
            default -> in.skipNBytes(type >= 0 && type < WIDTHS.length ? WIDTHS[type] : 0);
        }
    }

    /** Skips a length-prefixed byte array. A negative length means null. */
    private void bytes() throws IOException {
        var length = in.readInt();
        if (length > in.available()) {
            throw UnsafeEncodingException.tooLong(part, length, in.available());
        }
        in.skipNBytes(length);
    }
}
