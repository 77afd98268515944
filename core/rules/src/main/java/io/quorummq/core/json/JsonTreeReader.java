/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON values into maps, lists, strings, numbers and booleans. The caller creates the parser, and so chooses the
 * limits, the accepted syntax and how errors are reported. Maps keep the order of the members, and lists omit nulls.
 */
public final class JsonTreeReader {
    private final Conversion integers;
    private final Conversion fractions;
    private final boolean keepsNullMembers;

    /** Converts the number at which a parser is positioned, as {@link JsonParser#getLongValue} does. */
    @FunctionalInterface
    public interface Conversion {
        Object convert(JsonParser json) throws IOException;
    }

    private JsonTreeReader(Conversion integers, Conversion fractions, boolean keepsNullMembers) {
        this.integers = integers;
        this.fractions = fractions;
        this.keepsNullMembers = keepsNullMembers;
    }

    /** Returns a reader that ignores members whose value is null. */
    public static JsonTreeReader omittingNulls(Conversion integers, Conversion fractions) {
        return new JsonTreeReader(integers, fractions, false);
    }

    /** Returns a reader that maps the name of a member whose value is null to null. */
    public static JsonTreeReader keepingNullMembers(Conversion integers, Conversion fractions) {
        return new JsonTreeReader(integers, fractions, true);
    }

    /** Reads the object at whose start token the parser is positioned, and leaves the parser at its end token. */
    public Map<String, Object> object(JsonParser json) throws IOException {
        var members = new LinkedHashMap<String, Object>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            var name = json.currentName();
            if (json.nextToken() != JsonToken.VALUE_NULL || keepsNullMembers) {
                members.put(name, value(json));
            }
        }
        return members;
    }

    /** Reads the value at whose first token the parser is positioned, and leaves the parser at its last token. */
    public @Nullable Object value(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case START_OBJECT -> object(json);
            case START_ARRAY -> array(json);
            case VALUE_NUMBER_INT -> integers.convert(json);
            case VALUE_NUMBER_FLOAT -> fractions.convert(json);
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            case VALUE_STRING -> json.getText();
            case VALUE_NULL -> null;
            default -> throw new IOException("expected a JSON value but found " + json.currentToken());
        };
    }

    private List<Object> array(JsonParser json) throws IOException {
        var elements = new ArrayList<Object>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            var element = value(json);
            if (element != null) {
                elements.add(element);
            }
        }
        return elements;
    }
}
