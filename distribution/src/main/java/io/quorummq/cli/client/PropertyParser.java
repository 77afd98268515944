/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.core.json.Json;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Converts message properties given as NAME=VALUE or NAME:TYPE=VALUE to the parameters of the CMQ API. */
public record PropertyParser(CommandLine command) {
    public static final String TYPES = "string, boolean, byte, short, int, long, float, double or binary";

    /** Returns the parameters {@code properties} and {@code propertyTypes}, or none if there are no properties. */
    public Map<String, String> parse(List<String> words) {
        if (words.isEmpty()) {
            return Map.of();
        }
        var values = new LinkedHashMap<String, Object>();
        var types = new LinkedHashMap<String, String>();
        for (var word : words) {
            var equals = word.indexOf('=');
            var colon = word.lastIndexOf(':', equals);
            if (equals <= 0 || colon == 0) {
                throw invalid(word, "expected NAME=VALUE or NAME:TYPE=VALUE");
            }
            var name = word.substring(0, colon < 0 ? equals : colon);
            var type = colon < 0 ? "string" : word.substring(colon + 1, equals);
            if (values.put(name, value(word, type, word.substring(equals + 1))) != null) {
                throw invalid(word, "the property " + name + " is given twice");
            }
            types.put(name, type);
        }
        return Map.of("properties", Json.text(values), "propertyTypes", Json.text(types));
    }

    private Object value(String word, String type, String text) {
        return switch (type) {
            case "string" -> text;
            case "boolean" -> truth(word, text);
            case "byte" -> integer(word, text, Byte.MIN_VALUE, Byte.MAX_VALUE);
            case "short" -> integer(word, text, Short.MIN_VALUE, Short.MAX_VALUE);
            case "int" -> integer(word, text, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case "long" -> integer(word, text, Long.MIN_VALUE, Long.MAX_VALUE);
            case "float" -> decimal(word, text, Float.MAX_VALUE);
            case "double" -> decimal(word, text, Double.MAX_VALUE);
            case "binary" -> base64(word, text);
            default -> throw invalid(word, "unknown type '" + type + "'; allowed: " + TYPES);
        };
    }

    private boolean truth(String word, String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw invalid(word, "expected true or false");
        }
        return text.equals("true");
    }

    private long integer(String word, String text, long least, long most) {
        var expected = "expected a whole number from " + least + " to " + most;
        try {
            var value = Long.parseLong(text);
            if (value < least || value > most) {
                throw invalid(word, expected);
            }
            return value;
        } catch (NumberFormatException e) {
            throw invalid(word, expected);
        }
    }

    private double decimal(String word, String text, Number most) {
        var expected = "expected a decimal number from -" + most + " to " + most;
        try {
            // Double.parseDouble would also accept "NaN" and Java's suffixes, as in "1d".
            var value = new BigDecimal(text).doubleValue();
            if (Math.abs(value) > Double.parseDouble(most.toString())) {
                throw invalid(word, expected);
            }
            return value;
        } catch (NumberFormatException e) {
            throw invalid(word, expected);
        }
    }

    private String base64(String word, String text) {
        try {
            return Base64.getEncoder().encodeToString(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw invalid(word, "expected Base64");
        }
    }

    private ParameterException invalid(String word, String problem) {
        return new ParameterException(command, "--property " + word + ": " + problem);
    }
}
