/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The units that may follow a number on the command line. */
public enum Units {
    SECONDS(Map.of("s", 1L, "m", 60L, "h", 3_600L, "d", 86_400L)),
    MILLIS(Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L)),
    BYTES(Map.of("b", 1L, "kb", 1L << 10, "mb", 1L << 20, "gb", 1L << 30));

    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,9})([a-z]+)");

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<String, Long> factors;

    Units(Map<String, Long> factors) {
        this.factors = factors;
    }

    /** Converts a number with a unit to a plain number, and returns any other text unchanged. */
    public String expand(String text) {
        var amount = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
        var factor = amount.matches() ? factors.get(amount.group(2)) : null;
        return factor == null ? text : Long.toString(Long.parseLong(amount.group(1)) * factor);
    }

    /** Parses a duration that has a unit, such as {@code 30m}. */
    public static Optional<Duration> duration(String text) {
        return Optional.of(SECONDS.expand(text))
                .filter(seconds -> !seconds.equals(text))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }

    /** Formats a number with the largest unit that divides it, so that {@link #expand} returns the same number. */
    public String format(long number) {
        var unit = factors.entrySet().stream()
                .filter(factor -> factor.getValue() == 1 || (number != 0 && number % factor.getValue() == 0))
                .max(Map.Entry.comparingByValue())
                .orElseThrow();
        return number / unit.getValue() + (this == BYTES ? unit.getKey().toUpperCase(Locale.ROOT) : unit.getKey());
    }

    /** Parses the value of an option whose plain numbers are seconds. */
    public static final class SecondsConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.valueOf(SECONDS.expand(text));
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "'" + text + "'; allowed: seconds, or a duration such as 90s, 30m, 2h or 7d");
            }
        }
    }
}
