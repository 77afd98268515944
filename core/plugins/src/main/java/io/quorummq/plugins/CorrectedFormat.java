/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.format.Format;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Replaces a format of the validator that rejects valid values, or takes more than linear time. */
record CorrectedFormat(Format original, Check check) implements Format {
    /** Far more than a valid host name or mail address has. */
    private static final int NAME_CHARACTERS_MAX = 1024;

    private static final int REGEX_CHARACTERS_MAX = 16_384;
    private static final Pattern TOP_LEVEL_DOMAIN =
            Pattern.compile("\\.\\p{L}([\\p{L}\\p{M}\\d-]{0,61}[\\p{L}\\p{M}\\d])?\\z");
    private static final Pattern BELOW_NANOSECONDS = Pattern.compile("(?<=\\.\\d{9})\\d+");
    private static final String POINTER = "(/([^~]|~[01])*)?";

    /** Decides on a value, and may ask the original format. */
    interface Check {
        boolean accepts(String value, Predicate<String> original);
    }

    static Format of(Format format) {
        return switch (format.getName()) {
            // The original has a list of the public top-level domains.
            case "email", "idn-email" ->
                new CorrectedFormat(
                        format,
                        (value, original) -> value.length() <= NAME_CHARACTERS_MAX
                                && (original.test(value)
                                        || original.test(
                                                TOP_LEVEL_DOMAIN.matcher(value).replaceFirst(".com"))));
            case "hostname", "idn-hostname" ->
                new CorrectedFormat(
                        format, (value, original) -> value.length() <= NAME_CHARACTERS_MAX && original.test(value));
            case "date-time", "time" ->
                new CorrectedFormat(
                        format,
                        (value, original) -> original.test(value)
                                || original.test(BELOW_NANOSECONDS
                                        .matcher(value)
                                        .replaceFirst("")
                                        .replace("-00:00", "+00:00")));
            case "regex" -> new CorrectedFormat(format, (value, original) -> isRegex(value));
            case "json-pointer" -> matching(format, POINTER);
            case "relative-json-pointer" -> matching(format, "(0|[1-9]\\d*)(#|" + POINTER + ")");
            case "style" -> matching(format, "\\s*.+:[^;]+;?");
            case "utc-millisec" -> matching(format, "\\d+(\\.\\d+)?");
            default -> format;
        };
    }

    private static Format matching(Format format, String regex) {
        var pattern = new SchemaPattern("^" + regex + "$");
        return new CorrectedFormat(format, (value, original) -> pattern.matches(value));
    }

    private static boolean isRegex(String value) {
        if (value.length() > REGEX_CHARACTERS_MAX) {
            throw new CostExceededException("a value with the format regex has " + value.length()
                    + " characters; allowed: " + REGEX_CHARACTERS_MAX);
        }
        try {
            PatternSyntax.compile(value);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    @Override
    public String getName() {
        return original.getName();
    }

    @Override
    public String getMessageKey() {
        return original.getMessageKey();
    }

    @Override
    public boolean matches(ExecutionContext execution, String value) {
        return check.accepts(value, text -> original.matches(execution, text));
    }
}
