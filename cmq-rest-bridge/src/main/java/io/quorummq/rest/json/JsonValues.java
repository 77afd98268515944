/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.quorummq.core.CmqError;
import io.quorummq.core.json.JsonTreeReader;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Converts between JSON and maps, lists, strings, integers and booleans. */
public final class JsonValues {
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxNameLength(256)
                    .maxTokenCount(100_000)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();
    private static final JsonTreeReader TREE =
            JsonTreeReader.omittingNulls(JsonParser::getNumberValue, JsonParser::getText);

    /** Responses of other nodes contain property names that clients chose, and are as large as their limits allow. */
    private static final JsonFactory RESPONSES = JsonFactory.builder()
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final JsonTreeReader RESPONSE_TREE =
            JsonTreeReader.omittingNulls(JsonParser::getNumberValue, JsonParser::getDoubleValue);

    private JsonValues() {}

    /**
     * Parses a JSON object, omitting null values. Any input other than exactly one object is rejected with 4000/10420.
     */
    public static Map<String, Object> parse(byte[] text) {
        return parse(text, JSON, TREE);
    }

    /** Works like {@link #parse}, for a response that a node wrote. A number with a fraction becomes a double. */
    public static Map<String, Object> parseResponse(byte[] text) {
        return parse(text, RESPONSES, RESPONSE_TREE);
    }

    private static Map<String, Object> parse(byte[] text, JsonFactory factory, JsonTreeReader tree) {
        try (var json = factory.createParser(text)) {
            if (json.nextToken() == JsonToken.START_OBJECT) {
                var members = tree.object(json);
                if (json.nextToken() == null) {
                    return members;
                }
            }
        } catch (IOException refusedBelow) {
            // The parser's message is not passed on, because it refers to the parser's own settings.
        }
        throw CmqError.CANNOT_PARSE.because("body", text.length + " bytes", "one JSON object");
    }

    public static byte[] bytes(Map<String, ?> members) {
        try (var bytes = new ByteArrayBuilder(256);
                var json = JSON.createGenerator(bytes)) {
            write(members, json);
            json.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write JSON to memory; this is an internal error", e);
        }
    }

    /** Returns the members as a JSON object that consists of printable ASCII characters only. */
    public static String ascii(Map<?, ?> members) {
        var text = new StringWriter();
        try (var json = JSON.createGenerator(text).setHighestNonEscapedChar('~')) {
            write(members, json);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write JSON to memory; this is an internal error", e);
        }
        return text.toString().replace("\u007f", "\\u007F"); // Jackson never escapes DEL.
    }

    /** Returns the objects in the list with the given name, or an empty list if there is no such list. */
    @SuppressWarnings("unchecked") // Lists in replies always have this type.
    public static List<Map<String, Object>> objects(Map<String, Object> members, String name) {
        return (List<Map<String, Object>>) members.getOrDefault(name, List.of());
    }

    public static void writeMembers(Map<?, ?> members, JsonGenerator json) throws IOException {
        for (var member : members.entrySet()) {
            json.writeFieldName(wellFormed((String) member.getKey()));
            write(member.getValue(), json);
        }
    }

    private static void write(Object value, JsonGenerator json) throws IOException {
        if (value instanceof String text) {
            json.writeString(wellFormed(text));
        } else if (value instanceof Map<?, ?> members) {
            json.writeStartObject();
            writeMembers(members, json);
            json.writeEndObject();
        } else if (value instanceof List<?> elements) {
            json.writeStartArray();
            for (var element : elements) {
                write(element, json);
            }
            json.writeEndArray();
        } else {
            json.writePOJO(value);
        }
    }

    /**
     * Replaces unpaired surrogates with U+FFFD. A JMS text can contain them but UTF-8 cannot encode them, so the
     * message could otherwise never be received.
     */
    public static String wellFormed(String text) {
        for (var i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return text.codePoints()
                        .map(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE ? 0xFFFD : c)
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString();
            }
        }
        return text;
    }
}
