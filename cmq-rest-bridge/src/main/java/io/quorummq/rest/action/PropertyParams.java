/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.PropertyType;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.message.ReservedProperties;
import io.quorummq.rest.json.JsonValues;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the typed properties of a message from the JSON objects in {@code properties} and {@code propertyTypes}. */
final class PropertyParams {
    /** The properties in which other protocols show the group. They are returned, although their names are reserved. */
    static final List<String> GROUP_IDS = List.of("JMSXGroupID", "_AMQ_GROUP_ID");

    private static final int PROPERTIES_MAX = 128;

    /** Names are not canonicalized, because callers choose them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Pattern MQTT_USER_PROPERTY = Pattern.compile("^mqtt\\.ordered\\.user\\.property\\.[0-9]+\\.");
    private static final Pattern TIME = Pattern.compile("[0-9]{1,18}");
    private static final Pattern WHOLE = Pattern.compile("-?[0-9]{1,19}");
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,400}(\\.[0-9]{1,400})?([eE][-+]?[0-9]{1,4})?");

    /** A JSON value that is not an object or an array. A number keeps its text, so that it is rounded only once. */
    private record Scalar(JsonToken token, String text) {}

    private PropertyParams() {}

    /** Returns the properties, in a map that the caller may change, from the two parameters with the given names. */
    static Map<String, PropertyValue> read(RequestParams params, String valuesKey, String typesKey) {
        var values = object(params, valuesKey);
        var types = new LinkedHashMap<String, PropertyType>();
        // Types that a whole batch shares may describe properties that only some of its messages have.
        var isShared = !typesKey.contains(".") && !params.all().containsKey("msgBody");
        object(params, typesKey).forEach((name, label) -> {
            if (!isShared && !values.containsKey(name)) {
                throw CmqError.PARAMETERS_ERROR.because(typesKey, name, "names that " + valuesKey + " has");
            }
            types.put(name, type(typesKey, name, label));
        });
        var properties = new LinkedHashMap<String, PropertyValue>();
        values.forEach((given, value) -> {
            var name = given.startsWith("mqtt.")
                    ? MQTT_USER_PROPERTY.matcher(given).replaceFirst("")
                    : given;
            if (ReservedProperties.contains(name) && wasAdded(name, values)) {
                return;
            }
            if (!GROUP_IDS.contains(name)) {
                checkName(valuesKey, name);
            }
            var type = types.getOrDefault(given, defaultType(value));
            try {
                properties.put(name, new PropertyValue(type, convert(value, type)));
            } catch (IllegalArgumentException invalid) {
                throw CmqError.WRONG_TYPE.because(valuesKey + "[" + name + "]", value.text(), describe(type));
            }
        });
        return properties;
    }

    /** Returns whether a reserved property comes from a delivery over another protocol, and asks nothing of this send. */
    private static boolean wasAdded(String name, Map<String, Scalar> all) {
        var value = all.get(name);
        if (value == null) {
            return true; // An MQTT client has copied it.
        }
        var text = value.text();
        return switch (name) {
            case "_AMQ_DUPL_ID" -> text.startsWith("qmq-send:") || value.equals(all.get("__HDR_MESSAGE_ID"));
            case "_AMQ_SCHED_DELIVERY" ->
                TIME.matcher(text).matches()
                        && Long.parseLong(text) <= InstantSource.system().millis();
            default -> ReservedProperties.isDescriptive(name);
        };
    }

    /** Returns whether the text is valid Unicode without line breaks or other control characters. */
    static boolean isOneLine(String text) {
        return text.chars().noneMatch(Character::isISOControl) && isWellFormed(text);
    }

    private static boolean isWellFormed(String text) {
        return JsonValues.wellFormed(text).equals(text);
    }

    private static Map<String, Scalar> object(RequestParams params, String key) {
        var members = new LinkedHashMap<String, Scalar>();
        var text = params.text(key).orElse(null);
        if (text == null) {
            return members;
        }
        try (var json = JSON.createParser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw notAnObject(key, text);
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                var name = json.currentName();
                var token = json.nextToken();
                if (!token.isScalarValue() || token == JsonToken.VALUE_NULL) {
                    throw CmqError.WRONG_TYPE.because(
                            key,
                            name,
                            "members that are strings, numbers or booleans, and not null, arrays or objects");
                }
                if (members.put(name, new Scalar(token, json.getText())) != null) {
                    throw CmqError.PARAMETERS_ERROR.because(key, name, "each name only once");
                }
                if (members.size() > PROPERTIES_MAX) {
                    throw CmqError.OUT_OF_RANGE.because(key, text, "at most " + PROPERTIES_MAX + " properties");
                }
            }
            if (json.nextToken() != null) {
                throw notAnObject(key, text);
            }
            return members;
        } catch (IOException malformed) {
            throw notAnObject(key, text);
        }
    }

    private static CmqException notAnObject(String key, String text) {
        return CmqError.WRONG_TYPE.because(key, text, "one JSON object");
    }

    private static PropertyType type(String key, String name, Scalar label) {
        return PropertyType.withLabel(label.text())
                .orElseThrow(() -> CmqError.OUT_OF_RANGE.because(
                        key,
                        name + ": " + label.text(),
                        Arrays.stream(PropertyType.values())
                                .map(PropertyType::label)
                                .collect(Collectors.joining(", "))));
    }

    private static void checkName(String key, String name) {
        if (name.isEmpty() || MessageSize.ofText(name) > PropertyValue.NAME_BYTES_MAX || !isOneLine(name)) {
            throw CmqError.OUT_OF_RANGE.because(
                    key,
                    name,
                    "names of 1 to " + PropertyValue.NAME_BYTES_MAX
                            + " bytes without line breaks or other control characters");
        }
        if (ReservedProperties.contains(name)) {
            throw CmqError.OUT_OF_RANGE.because(
                    key, name, "names without the reserved prefixes " + String.join(", ", ReservedProperties.PREFIXES));
        }
    }

    private static PropertyType defaultType(Scalar value) {
        return switch (value.token()) {
            case VALUE_TRUE, VALUE_FALSE -> PropertyType.BOOLEAN;
            case VALUE_NUMBER_INT -> fitsInt(value.text()) ? PropertyType.INT : PropertyType.LONG;
            case VALUE_NUMBER_FLOAT -> PropertyType.DOUBLE;
            default -> PropertyType.STRING;
        };
    }

    private static boolean fitsInt(String digits) {
        try {
            Integer.parseInt(digits);
            return true;
        } catch (NumberFormatException tooLarge) {
            return false;
        }
    }

    /**
     * Converts a value without losing information, or throws {@link IllegalArgumentException}. A number may be given as
     * a string, because JavaScript cannot represent every long and JSON has no NaN.
     */
    private static Object convert(Scalar value, PropertyType type) {
        var text = value.text();
        var isString = value.token() == JsonToken.VALUE_STRING;
        require(
                switch (type) {
                    case STRING -> isString && text.indexOf(0) < 0 && isWellFormed(text);
                    case BINARY -> isString;
                    case BOOLEAN -> text.equals("true") || text.equals("false");
                    case BYTE, SHORT, INT, LONG -> WHOLE.matcher(text).matches();
                    case FLOAT, DOUBLE -> NON_FINITE.contains(text) || isFinite(text, type);
                });
        return switch (type) {
            case STRING -> text;
            case BINARY ->
                Base64.getEncoder().encodeToString(Base64.getDecoder().decode(text));
            case BOOLEAN -> Boolean.valueOf(text);
            case BYTE -> Byte.valueOf(text);
            case SHORT -> Short.valueOf(text);
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
        };
    }

    private static boolean isFinite(String text, PropertyType type) {
        return DECIMAL.matcher(text).matches()
                && Double.isFinite(type == PropertyType.FLOAT ? Float.parseFloat(text) : Double.parseDouble(text));
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("the value does not have its declared type");
        }
    }

    private static String describe(PropertyType type) {
        return switch (type) {
            case STRING -> "a JSON string of valid Unicode without NUL";
            case BINARY -> "a JSON string in Base64";
            case BOOLEAN -> "true or false";
            case BYTE -> "a byte, from " + Byte.MIN_VALUE + " to " + Byte.MAX_VALUE;
            case SHORT -> "a short, from " + Short.MIN_VALUE + " to " + Short.MAX_VALUE;
            case INT -> "an int, from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE;
            case LONG -> "a long, from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE;
            case FLOAT, DOUBLE -> "a number in the range of a " + type.label() + ", NaN, Infinity or -Infinity";
        };
    }
}
