/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** A point in the past as given on the command line, either relative to now or as an absolute time. */
public record PointInTime(String text) {
    public static final String FORMS =
            "A relative time (-90s, -30m, -2h, -3d), Unix seconds, a local time (2026-05-31T08:00), or"
                    + " a time with a zone (2026-05-31T08:00:00Z)";

    private static final Pattern AGO = Pattern.compile("-([0-9]{1,9})([smhd])");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

    public Instant at(Instant now, ZoneId zone) {
        var ago = AGO.matcher(text.toLowerCase(Locale.ROOT));
        if (ago.matches()) {
            return now.minus(Duration.parse(
                    "d".equals(ago.group(2)) ? "P" + ago.group(1) + "D" : "PT" + ago.group(1) + ago.group(2)));
        }
        if (SECONDS.matcher(text).matches()) {
            return Instant.ofEpochSecond(Long.parseLong(text));
        }
        try {
            return text.matches(".*(Z|[+-][0-9]{2}:?[0-9]{2})")
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDateTime.parse(text.replace(' ', 'T')).atZone(zone).toInstant();
        } catch (DateTimeException e) {
            throw new TypeConversionException("'" + text + "' is not a valid time. Allowed: " + FORMS);
        }
    }
}
