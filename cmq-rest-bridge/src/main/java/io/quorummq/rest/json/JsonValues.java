/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.JsonTokenId;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The limits of the JSON that the HTTP APIs read, and the escapes of the JSON that they write. */
public final class JsonValues {
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxNameLength(1024)
                    .maxTokenCount(100_000)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .addDecorator((factory, generator) -> new WellFormedGenerator(generator))
            .build();
    private static final JsonFactory ASCII =
            JSON.rebuild().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    /** Responses of other nodes contain property names that clients chose, and are as large as their limits allow. */
    private static final JsonFactory RESPONSES = JsonFactory.builder()
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonValues() {}

    /** Parses a JSON object. Any input other than exactly one object is rejected with 4000/10420. */
    public static Map<String, Object> parse(byte[] text) {
        try {
            return Json.parse(new JsonParserDelegate(JSON.createParser(text)) {
                // A client may give a number as a text, whose digits must stay.
                @Override
                public int currentTokenId() {
                    return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? JsonTokenId.ID_STRING : super.currentTokenId();
                }
            });
        } catch (IOException e) {
            throw notAnObject(text);
        }
    }

    /** Works like {@link #parse}, for a response that a node wrote. A number with a fraction becomes a double. */
    public static Map<String, Object> parseResponse(byte[] text) {
        try {
            return Json.parse(RESPONSES.createParser(text));
        } catch (IOException e) {
            throw notAnObject(text);
        }
    }

    /** The parser's message is not passed on, because it refers to the parser's own settings. */
    private static CmqException notAnObject(byte[] text) {
        return CmqError.CANNOT_PARSE.because("body", text.length + " bytes", "one JSON object");
    }

    public static byte[] bytes(Map<String, ?> members) {
        return Json.bytes(members, JSON);
    }

    /** Returns the members as a JSON object that consists of printable ASCII characters only. */
    public static String ascii(Map<?, ?> members) {
        return new String(Json.bytes(members, ASCII), US_ASCII)
                .replace("\u007f", "\\u007F"); // Jackson never escapes DEL.
    }

    /** Returns the objects in the list with the given name, or an empty list if there is no such list. */
    @SuppressWarnings("unchecked") // Lists in replies always have this type.
    public static List<Map<String, Object>> objects(Map<String, Object> members, String name) {
        return (List<Map<String, Object>>) members.getOrDefault(name, List.of());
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

    private static final class WellFormedGenerator extends JsonGeneratorDelegate {
        WellFormedGenerator(JsonGenerator generator) {
            super(generator);
        }

        @Override
        public void writeFieldName(String name) throws IOException {
            super.writeFieldName(wellFormed(name));
        }

        @Override
        public void writeString(String text) throws IOException {
            super.writeString(wellFormed(text));
        }
    }
}
