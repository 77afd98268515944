/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the duration of a maintenance window, such as {@code 2h}. The word {@code off} is a duration of zero. */
final class MaintenanceDurationConverter implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("[1-9][0-9]{0,8}[smhd]");
    private static final Duration DURATION_MAX = Duration.ofDays(7);

    @Override
    public Duration convert(String text) {
        var lowerCase = text.toLowerCase(Locale.ROOT);
        if (lowerCase.equals("off")) {
            return Duration.ZERO;
        }
        if (FORM.matcher(lowerCase).matches()) {
            var duration = Duration.parse((lowerCase.endsWith("d") ? "P" : "PT") + lowerCase);
            if (duration.compareTo(DURATION_MAX) <= 0) {
                return duration;
            }
        }
        throw new TypeConversionException(
                "'" + text + "'; allowed: a duration of up to 7 days, such as 90s, 30m, 2h or 1d, or off");
    }
}
