/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.quorummq.core.memory.ConversionMemory;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a map or list one value at a time, as JSON for STOMP and otherwise in OpenWire's encoding. A value is a JMS primitive, a
 * short string, or one of the nested types, which read the stored body while they are written. OpenWire limits the length of
 * keys, so on the way to another protocol they are written like values.
 */
final class ValueWriter {
    /** Has room for the largest converted body as Base64. Escapes can take far more. */
    static final long JSON_BYTES_MAX = ConversionMemory.ofThisProcess().bytesMax() * 7 / 10;

    /** A multiple of three, so that only the last piece is padded. */
    private static final int BASE64_PIECE_BYTES = 12 << 10;

    private static final int OPENWIRE_KEY_BYTES_MAX = 0xffff;

    private final BodyEncoder out;
    private final WireFormat format;
    private final boolean isJson;
    private final boolean isMap;
    private String separator = "";

    ValueWriter(BodyEncoder out, WireFormat format, boolean isMap) {
        this.out = out;
        this.format = format;
        this.isJson = !format.hasValues();
        this.isMap = isMap;
    }

    /** The count matters only for a map. */
    void begin(int count) throws IOException {
        if (isJson) {
            out.write(isMap ? '{' : '[');
        } else if (isMap) {
            out.writeInt(count);
        }
    }

    /** Writes the key of the next value of a map, which is a string or a {@link Text}. */
    void key(Object key) throws IOException {
        if (isJson) {
            writeLimited(separator);
            separator = "";
            renderKey(key, this::writeLimited);
        } else if (format == WireFormat.OPENWIRE) {
            var whole = new StringBuilder();
            writeText(key, piece -> {
                if (whole.append(piece).length() > OPENWIRE_KEY_BYTES_MAX) {
                    throw new IOException("a map key is too long; allowed: " + OPENWIRE_KEY_BYTES_MAX + " bytes");
                }
            });
            out.writeUTF(whole.toString());
        } else {
            add(key);
        }
    }

    void add(@Nullable Object value) throws IOException {
        if (isJson) {
            writeLimited(separator);
            separator = ",";
            // A nested value is a string that contains JSON, as in every other protocol.
            renderFlat(value, this::writeLimited);
        } else if (value instanceof Bytes bytes) {
            out.writeBinary(OpenWireValues.BYTES, bytes.in(), bytes.length());
        } else if (value instanceof Text text) {
            out.writeByte(OpenWireValues.BIG_STRING);
            out.writeSized(same -> text.writeTo(text instanceof Rendered ? this::writeLimited : this::writePiece));
        } else {
            OpenWireValues.writePrimitive(value, out);
        }
    }

    void end() throws IOException {
        if (isJson) {
            out.write(isMap ? '}' : ']');
        }
    }

    /** Writes a value as {@link JsonValueRenderer} does. */
    static void render(@Nullable Object value, TextEncoding.Sink json) throws IOException {
        if (value instanceof Rendered nested) {
            nested.writeTo(json);
        } else {
            renderFlat(value, json);
        }
    }

    static void renderKey(Object key, TextEncoding.Sink json) throws IOException {
        renderFlat(key, json);
        json.write(":");
    }

    static void writeText(Object text, TextEncoding.Sink sink) throws IOException {
        if (text instanceof Text pieces) {
            pieces.writeTo(sink);
        } else {
            sink.write(text.toString());
        }
    }

    private static void renderFlat(@Nullable Object value, TextEncoding.Sink json) throws IOException {
        if (value instanceof Text text) {
            json.write("\"");
            text.writeTo(piece ->
                    json.write(new String(JsonStringEncoder.getInstance().quoteAsString(piece))));
            json.write("\"");
        } else {
            json.write(value == null ? "null" : JsonValueRenderer.of(value));
        }
    }

    private void writeLimited(String piece) throws IOException {
        writePiece(piece);
        if (out.size() > JSON_BYTES_MAX) {
            throw new IOException("the body is too large as JSON; allowed: up to " + JSON_BYTES_MAX + " bytes");
        }
    }

    private void writePiece(String piece) throws IOException {
        if (isJson) {
            out.write(TextEncoding.UTF8.encode(piece));
            return;
        }
        for (var at = 0; at < piece.length(); at += TextEncoding.PIECE_BYTES) {
            out.write(TextEncoding.OPENWIRE.encode(
                    piece.substring(at, Math.min(piece.length(), at + TextEncoding.PIECE_BYTES))));
        }
    }

    /** A long string. */
    interface Text {
        void writeTo(TextEncoding.Sink sink) throws IOException;
    }

    /** The JSON of a compound AMQP value or the text of such a key, which can be far larger than what is stored. */
    interface Rendered extends Text {}

    /** A binary value, whose text is Base64. */
    record Bytes(DataInputStream in, int length) implements Text {
        @Override
        public void writeTo(TextEncoding.Sink sink) throws IOException {
            writeTo(sink, Base64.getEncoder()::encodeToString);
        }

        void writeTo(TextEncoding.Sink sink, Function<byte[], String> form) throws IOException {
            for (var left = length; left != 0; ) {
                var piece = new byte[BodyEncoder.pieceBytes(left, BASE64_PIECE_BYTES)];
                in.readFully(piece);
                sink.write(form.apply(piece));
                left -= piece.length;
            }
        }
    }
}
