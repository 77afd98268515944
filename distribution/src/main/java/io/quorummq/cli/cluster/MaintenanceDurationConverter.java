/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.option.Units;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the duration of a maintenance window, such as {@code 2h}. The word {@code off} is a duration of zero. */
final class MaintenanceDurationConverter implements ITypeConverter<Duration> {

    private static final Duration DURATION_MAX = Duration.ofDays(7);

    @Override
    public Duration convert(String text) {
        if (text.equalsIgnoreCase("off")) {
            return Duration.ZERO;
        }
        return Units.duration(text)
                .filter(duration -> !duration.isZero() && duration.compareTo(DURATION_MAX) <= 0)
                .orElseThrow(() -> new TypeConversionException(
                        "'" + text + "'; allowed: a duration of up to 7 days, such as 90s, 30m, 2h or 1d, or off"));
    }
}
