/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorummq.core.json.JsonTreeReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object in cluster administration requests and responses, represented by maps, lists, strings, longs, doubles
 * and booleans. Members whose value is null are kept in the map.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final JsonTreeReader TREE =
            JsonTreeReader.keepingNullMembers(JsonParser::getLongValue, JsonParser::getDoubleValue);

    private final Map<String, Object> members;

    private Json(Map<String, Object> members) {
        this.members = members;
    }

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

    /** Wraps the members of an object for typed access by name. */
    static Json of(Map<String, Object> members) {
        return new Json(members);
    }

    String text(String name) {
        var value = members.get(name);
        if (value instanceof String text) {
            return text;
        }
        throw missing(name, "a text");
    }

    @Nullable
    String textOrNull(String name) {
        return members.get(name) instanceof String text ? text : null;
    }

    long number(String name) {
        if (members.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw missing(name, "a number");
    }

    /** Like {@link #number}, but returns the given default if the member is absent. */
    long number(String name, long absent) {
        return members.get(name) == null ? absent : number(name);
    }

    @Nullable
    Double doubleOrNull(String name) {
        return members.get(name) instanceof Number number ? number.doubleValue() : null;
    }

    boolean bool(String name) {
        if (members.get(name) instanceof Boolean truth) {
            return truth;
        }
        throw missing(name, "true or false");
    }

    @Nullable
    Json objectOrNull(String name) {
        var value = members.get(name);
        return value == null ? null : of(asObject(name, value));
    }

    /** Returns the objects in an array member, or an empty list if there is no such array. */
    List<Json> objects(String name) {
        var objects = new ArrayList<Json>();
        if (members.get(name) instanceof List<?> items) {
            for (var item : items) {
                objects.add(of(asObject(name, item)));
            }
        }
        return objects;
    }

    /** Returns the strings in an array member, or an empty list if there is no such array. */
    List<String> texts(String name) {
        return members.get(name) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns the strings in an array member, or null if there is no such array. */
    @Nullable
    List<String> textsOrNull(String name) {
        return members.get(name) instanceof List<?> ? texts(name) : null;
    }

    private Map<String, Object> asObject(String name, Object value) {
        if (!(value instanceof Map<?, ?> map)) {
            throw missing(name, "an object");
        }
        var object = new LinkedHashMap<String, Object>();
        map.forEach((key, item) -> object.put(String.valueOf(key), item));
        return object;
    }

    private IllegalArgumentException missing(String name, String expected) {
        return new IllegalArgumentException(
                "missing or invalid JSON member " + name + "=" + members.get(name) + "; expected: " + expected);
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
