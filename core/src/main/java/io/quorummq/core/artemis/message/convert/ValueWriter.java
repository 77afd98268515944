/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.quorummq.core.memory.ConversionMemory;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Writes a map or list one value at a time, as JSON for STOMP and otherwise in OpenWire's encoding. A value is a JMS primitive, a
 * short string, or one of the nested types, which read the stored body while they are written.
 */
final class ValueWriter {
    /** Has room for the largest converted body as Base64. Escapes can take far more. */
    static final long JSON_BYTES_MAX = ConversionMemory.ofThisProcess().bytesMax() * 7 / 10;

    /** A multiple of three, so that only the last piece is padded. */
    private static final int BASE64_PIECE_BYTES = 12 << 10;

    private final BodyEncoder out;
    private final boolean isJson;
    private final boolean isMap;
    private String separator = "";

    ValueWriter(BodyEncoder out, WireFormat format, boolean isMap) {
        this.out = out;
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

    /** The key matters only for a map. */
    void add(String key, @Nullable Object value) throws IOException {
        if (isJson) {
            writeJsonPiece(separator + (isMap ? JsonValueRenderer.of(key) + ":" : ""));
            separator = ",";
            // A nested value is a string that contains JSON, as in every other protocol.
            renderFlat(value, this::writeJsonPiece);
            return;
        }
        if (isMap) {
            out.writeUTF(key);
        }
        if (value instanceof Bytes bytes) {
            out.writeBinary(OpenWireValues.BYTES, bytes.in(), bytes.length());
        } else if (value instanceof Text text) {
            out.writeByte(OpenWireValues.BIG_STRING);
            out.writeSized(same -> text.writeTo(text instanceof Json ? this::writeJsonPiece : this::writePiece));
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
        if (value instanceof Json nested) {
            nested.writeTo(json);
        } else {
            renderFlat(value, json);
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

    private void writeJsonPiece(String piece) throws IOException {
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

    /** A compound AMQP value. */
    interface Json extends Text {}

    /** A binary value, whose text is Base64. */
    record Bytes(DataInputStream in, int length) implements Text {
        @Override
        public void writeTo(TextEncoding.Sink sink) throws IOException {
            for (var left = length; left != 0; ) {
                var piece = new byte[BodyEncoder.pieceBytes(left, BASE64_PIECE_BYTES)];
                in.readFully(piece);
                sink.write(Base64.getEncoder().encodeToString(piece));
                left -= piece.length;
            }
        }
    }
}
