/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.option.Units;
import io.quorummq.rest.api.AttributeSchemas;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Parses attributes given as NAME=VALUE. The HTTP API ignores unknown parameters because SDKs send undocumented ones,
 * so this class must report misspelled names to the user.
 *
 * @param of the kind of object that has the attributes, such as "a queue"
 * @param names the attributes that may be given once
 * @param lists the attributes that may be repeated, which the HTTP API numbers
 * @param restName converts these CMQ names to the ones that users are shown
 */
public record AttributeParser(String of, List<String> names, List<String> lists, UnaryOperator<String> restName) {
    private static final Set<String> OTHER_DURATIONS =
            Set.of("visibilityTimeout", "maxTimeToLive", "firstQueryInterval");
    private static final Set<String> SIZES = Set.of("maxMsgSize", "maxBps");

    public AttributeParser(String of, List<String> names, List<String> lists) {
        this(of, names, lists, AttributeSchemas::restName);
    }

    /**
     * Returns the values keyed by their canonical CMQ names. The names of the REST API are accepted too. Names are matched case-insensitively; unknown and
     * duplicate names are rejected.
     */
    public Map<String, String> parse(CommandLine command, List<String> words) {
        var values = new LinkedHashMap<String, String>();
        for (var word : words) {
            var equals = word.indexOf('=');
            var name = equals < 0 ? word : word.substring(0, equals);
            var known = canonicalName(command, name);
            if (equals < 0) {
                throw new ParameterException(command, name + " has no value; expected: " + name + "=VALUE");
            }
            var key = lists.contains(known) ? known + "." + (count(values, known) + 1) : known;
            if (values.put(key, cmqValue(known, word.substring(equals + 1))) != null) {
                throw new ParameterException(command, name + " is given twice");
            }
        }
        return values;
    }

    /** The server rejects a value that is still no number, so that the exit code does not depend on the mistake. */
    private static String cmqValue(String name, String value) {
        return unitsOf(name).map(units -> units.expand(value)).orElseGet(() -> AttributeSchemas.cmqValue(name, value));
    }

    static Optional<Units> unitsOf(String cmqName) {
        if (cmqName.endsWith("Seconds") || OTHER_DURATIONS.contains(cmqName)) {
            return Optional.of(Units.SECONDS);
        }
        if (cmqName.endsWith("DelayMillis")) {
            return Optional.of(Units.MILLIS);
        }
        return SIZES.contains(cmqName) ? Optional.of(Units.BYTES) : Optional.empty();
    }

    private String canonicalName(CommandLine command, String name) {
        return Stream.concat(names.stream(), lists.stream())
                .filter(AttributeSchemas.cmqName(name)::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        command,
                        of + " has no attribute '" + name + "'; allowed: "
                                + Stream.concat(names.stream(), lists.stream())
                                        .map(restName)
                                        .collect(Collectors.joining(", "))));
    }

    private static long count(Map<String, String> values, String list) {
        return values.keySet().stream()
                .filter(key -> key.startsWith(list + "."))
                .count();
    }
}
