/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads and writes JSON objects as maps, lists, strings, numbers, booleans and null. Other values are written as
 * strings. It uses Jackson jr, because initializing an {@code ObjectMapper} would slow down every short command.
 */
public final class Json {
    private static final JSON VALUES = JSON.builder()
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
            .disable(
                    JSON.Feature.HANDLE_JAVA_BEANS,
                    JSON.Feature.FAIL_ON_DUPLICATE_MAP_KEYS,
                    JSON.Feature.USE_DEFERRED_MAPS)
            .build();

    private Json() {}

    /** Parses a JSON object, or throws {@link IllegalArgumentException} if the bytes are not one. */
    public static Map<String, Object> parse(byte[] bytes) {
        try {
            return parse(VALUES.getStreamingFactory().createParser(bytes));
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    /** Reads exactly one object with a parser that has its own limits or syntax, and closes the parser. */
    public static Map<String, Object> parse(JsonParser parser) throws IOException {
        try (parser) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("the input is not a JSON object");
            }
            var object = object(parser);
            if (parser.nextToken() != null) {
                throw new IOException("more text follows the JSON object");
            }
            return object;
        }
    }

    /** Reads the object at whose start token the parser is positioned, into a map that the caller may change. */
    public static Map<String, Object> object(JsonParser parser) throws IOException {
        var members = VALUES.mapFrom(parser);
        return members.isEmpty() ? new LinkedHashMap<>() : members;
    }

    public static byte[] bytes(Map<String, ?> members) {
        return bytes(members, VALUES.getStreamingFactory());
    }

    /** Serializes an object with the factory's escapes. */
    public static byte[] bytes(Map<?, ?> members, JsonFactory factory) {
        try (var bytes = new ByteArrayBuilder(256);
                var generator = factory.createGenerator(bytes)) {
            write(generator, members);
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write JSON to memory; this is an internal error", e);
        }
    }

    public static String text(Map<String, ?> members) {
        return new String(bytes(members), UTF_8);
    }

    /** Writes a value and flushes the generator. */
    public static void write(JsonGenerator generator, Object value) throws IOException {
        VALUES.write(value, generator);
    }
}
