/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes JSON objects as maps, lists, strings, longs, doubles and booleans. Members whose value is null are
 * kept in the map.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final JsonTreeReader TREE =
            JsonTreeReader.keepingNullMembers(JsonParser::getLongValue, JsonParser::getDoubleValue);

    private Json() {}

    /** Parses a JSON object, or throws {@link IllegalArgumentException} if the bytes are not one. */
    public static Map<String, Object> parse(byte[] bytes) {
        try (var parser = FACTORY.createParser(bytes)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("the input is not a JSON object");
            }
            var object = object(parser);
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("unexpected content after the JSON object");
            }
            return object;
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    /** Serializes an object using {@link #write}. */
    public static byte[] bytes(Map<String, ?> members) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = FACTORY.createGenerator(bytes)) {
            write(generator, members);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads the object at whose start token the parser is positioned. */
    public static Map<String, Object> object(JsonParser parser) throws IOException {
        return TREE.object(parser);
    }

    /**
     * Writes maps, lists, numbers, booleans and null as the corresponding JSON values, and any other value as a string.
     */
    public static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        if (value instanceof Map<?, ?> object) {
            json.writeStartObject();
            for (var member : object.entrySet()) {
                json.writeFieldName(String.valueOf(member.getKey()));
                write(json, member.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof List<?> items) {
            json.writeStartArray();
            for (var item : items) {
                write(json, item);
            }
            json.writeEndArray();
        } else if (value instanceof Long || value instanceof Integer) {
            json.writeNumber(((Number) value).longValue());
        } else if (value instanceof Number number) {
            json.writeNumber(number.doubleValue());
        } else if (value instanceof Boolean truth) {
            json.writeBoolean(truth);
        } else if (value == null) {
            json.writeNull();
        } else {
            json.writeString(value.toString());
        }
    }
}
