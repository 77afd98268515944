/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.quorummq.core.artemis.message.decode.AmqpText;
import io.quorummq.core.memory.ConversionMemory;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.DescribedType;
import org.jspecify.annotations.Nullable;

/**
 * Renders the values of a map, stream or list message as JSON. Numbers, booleans, null, maps and lists become their
 * JSON equivalents, bytes become Base64, and everything else becomes a string.
 */
public final class JsonValueRenderer {
    private static final JsonFactory JSON = new JsonFactory();
    private static final long CHARACTERS_MAX = ConversionMemory.ofThisProcess().bytesMax() / 4;
    private static final Pattern WHOLE = Pattern.compile("-?[0-9]+");

    private JsonValueRenderer() {}

    /**
     * Returns the value as JSON text.
     *
     * @throws IllegalArgumentException if the text is too large for the heap; escapes take six characters for one
     */
    public static String of(Object value) {
        return of(value, CHARACTERS_MAX);
    }

    static String of(Object value, long charactersMax) {
        var text = new StringWriter() {
            @Override
            public void write(char[] characters, int offset, int length) {
                if ((long) getBuffer().length() + length > charactersMax) {
                    throw new IllegalArgumentException(
                            "the value is too large as JSON; allowed: up to " + charactersMax + " characters");
                }
                super.write(characters, offset, length);
            }
        };
        try (var json = JSON.createGenerator(text)) {
            write(json, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (var entry : map.entrySet()) {
                json.writeFieldName(AmqpText.of(entry.getKey()));
                write(json, entry.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (var item : list) {
                write(json, item);
            }
            json.writeEndArray();
        } else if (value.getClass().isArray() && !(value instanceof byte[])) {
            json.writeStartArray();
            for (var i = 0; i < Array.getLength(value); i++) {
                write(json, Array.get(value, i));
            }
            json.writeEndArray();
        } else if (value instanceof DescribedType described) {
            write(json, described.getDescribed());
        } else if (value instanceof Boolean bool) {
            json.writeBoolean(bool);
        } else if (value instanceof Number number) {
            writeNumber(json, number);
        } else if (value instanceof byte[] bytes) {
            json.writeString(Base64.getEncoder().encodeToString(bytes));
        } else if (value instanceof Binary binary) {
            json.writeString(base64(binary));
        } else {
            json.writeString(AmqpText.of(value));
        }
    }

    /** Writes a number. Integers of any width, including AMQP's unsigned types, are written exactly. */
    private static void writeNumber(JsonGenerator json, Number number) throws IOException {
        var decimal = AmqpDecimals.of(number);
        if (decimal.isPresent()) {
            json.writeNumber(decimal.get());
        } else if (number instanceof Float single) {
            json.writeNumber(single);
        } else if (number instanceof Double precise) {
            json.writeNumber(precise);
        } else if (WHOLE.matcher(number.toString()).matches()) {
            json.writeNumber(number.toString());
        } else {
            json.writeNumber(Double.NaN); // A decimal that is not finite
        }
    }

    private static String base64(Binary binary) {
        var bytes = ByteBuffer.wrap(binary.getArray(), binary.getArrayOffset(), binary.getLength());
        return new String(Base64.getEncoder().encode(bytes).array(), StandardCharsets.US_ASCII);
    }
}
