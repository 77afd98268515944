/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.JsonTokenId;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.quorummq.core.json.Json;
import io.quorummq.rest.header.PercentEncoding;
import io.quorummq.rest.json.JsonValues;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses and formats JSON bodies. A request with anything ambiguous or lossy is rejected. */
final class JsonBody {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxTokenCount(100_000)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonBody() {}

    /** A number as the client wrote it. The notation decides the type of a property, as in 1 and 1.0. */
    record NumberLiteral(String text, boolean isWhole) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Returns the members of the object, including those that are null. An empty body has none. */
    static Map<String, Object> parse(byte[] body) {
        if (body.length == 0) {
            return Map.of();
        }
        var text = PercentEncoding.utf8(body).orElseThrow(() -> invalid("it is not UTF-8"));
        try {
            return Json.parse(new StrictParser(JSON.createParser(text)));
        } catch (JsonProcessingException e) {
            // The parser's message is not passed on, because it refers to the parser's own settings.
            var at = e.getLocation();
            throw invalid(
                    at == null
                            ? "it is too complex"
                            : "syntax error or repeated member at line " + at.getLineNr() + ", column "
                                    + at.getColumnNr());
        } catch (IOException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Formats an object whose values are strings, booleans and numbers. */
    static String format(Map<?, ?> members, String path) {
        var text = new StringWriter();
        try (var json = JSON.createGenerator(text)) {
            json.writeStartObject();
            for (var member : members.entrySet()) {
                json.writeFieldName(member.getKey().toString());
                if (member.getValue() instanceof NumberLiteral number) {
                    json.writeNumber(number.text());
                } else if (member.getValue() instanceof String || member.getValue() instanceof Boolean) {
                    json.writePOJO(member.getValue());
                } else {
                    throw Problem.invalid(
                            path + "." + Problem.shown(member.getKey()),
                            String.valueOf(member.getValue()),
                            "a string, boolean or number");
                }
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write JSON to memory; this is an internal error", e);
        }
        return text.toString();
    }

    /** Formats the body of a response. It ends with a line break, because curl prints it as it is. */
    static byte[] toLine(Map<String, ?> members) {
        var json = JsonValues.bytes(members);
        var line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    private static Problem invalid(String reason) {
        return ProblemType.INVALID_REQUEST.because("The request body must be one JSON object (" + reason + ")");
    }

    /** Rejects the values that would otherwise be changed silently, and presents each number as a {@link NumberLiteral}. */
    private static final class StrictParser extends JsonParserDelegate {
        StrictParser(JsonParser parser) {
            super(parser);
        }

        @Override
        public @Nullable JsonToken nextToken() throws IOException {
            var token = super.nextToken();
            if (token == JsonToken.VALUE_NULL && getParsingContext().inArray()) {
                throw invalid("null is not allowed in an array, at " + position());
            }
            if ((token == JsonToken.VALUE_STRING || token == JsonToken.FIELD_NAME)
                    && !JsonValues.wellFormed(getText()).equals(getText())) {
                throw invalid("a string has an unpaired surrogate, at " + position());
            }
            return token != null && token.isNumeric() ? JsonToken.VALUE_EMBEDDED_OBJECT : token;
        }

        @Override
        public @Nullable JsonToken nextValue() throws IOException {
            var token = nextToken();
            return token == JsonToken.FIELD_NAME ? nextToken() : token;
        }

        @Override
        public int currentTokenId() {
            return currentToken().isNumeric() ? JsonTokenId.ID_EMBEDDED_OBJECT : super.currentTokenId();
        }

        @Override
        public Object getEmbeddedObject() throws IOException {
            return new NumberLiteral(getText(), hasToken(JsonToken.VALUE_NUMBER_INT));
        }

        private String position() {
            return Problem.shown(getParsingContext().pathAsPointer());
        }
    }
}
