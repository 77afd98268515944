/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** A point in the past as given on the command line, either relative to now or as an absolute time. */
public record PointInTime(String text) {
    public static final String FORMS =
            "A relative time (-90s, -30m, -2h, -3d), Unix seconds, a local time (2026-05-31T08:00), or"
                    + " a time with a zone (2026-05-31T08:00:00Z)";

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

    /** The extended and the basic format of ISO 8601, with the separators that logs and {@code date} print. */
    private static final Pattern ISO = Pattern.compile(
            "(\\d{4})-?(\\d\\d)-?(\\d\\d)[T ](\\d\\d):?(\\d\\d)(?::?(\\d\\d(?:[.,]\\d{0,9})?))? ?(Z|UTC|[+-][\\d:]+)?");

    public Instant at(Instant now, ZoneId zone) {
        if (text.startsWith("-")) {
            return now.minus(Units.duration(text.substring(1)).orElseThrow(this::invalid));
        }
        if (SECONDS.matcher(text).matches()) {
            return Instant.ofEpochSecond(Long.parseLong(text));
        }
        var iso = ISO.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!iso.matches()) {
            throw invalid();
        }
        try {
            var seconds = Objects.requireNonNullElse(iso.group(6), "00").replace(',', '.');
            var given = iso.group(7) == null ? zone : ZoneId.of(iso.group(7));
            return LocalDateTime.parse(iso.replaceFirst("$1-$2-$3T$4:$5:") + seconds)
                    .atZone(given)
                    .toInstant();
        } catch (DateTimeException e) {
            throw invalid();
        }
    }

    private TypeConversionException invalid() {
        return new TypeConversionException("'" + text + "' is not a valid time. Allowed: " + FORMS);
    }
}
