/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings of scheduled backups, and the times that follow from them. */
final class BackupSettingsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            86400  |       | 2026-03-04T10:00:00Z | 2026-03-04T00:00:00Z
            86400  | 02:30 | 2026-03-04T02:29:59Z | 2026-03-03T02:30:00Z
            86400  | 02:30 | 2026-03-04T02:30:00Z | 2026-03-04T02:30:00Z
            21600  | 14:15 | 2026-03-04T03:00:00Z | 2026-03-04T02:15:00Z
            604800 | 01:00 | 2026-03-04T03:00:00Z | 2026-03-01T01:00:00Z
            """)
    void intervalsBeginAtTheStartTime(String seconds, String startTime, Instant now, Instant expected) {
        var settings = BackupSettings.of(
                Map.of("interval-seconds", seconds, "start-time", Objects.requireNonNullElse(startTime, "")));

        assertThat(settings.schedule().intervalStart(now)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            directory        | backups | an absolute path
            start-time       | 25:00   | a time of day in UTC, such as 02:30
            keep             | 0       | 1 to 1000
            interval-seconds | 0       | 1 to 2678400
            """)
    void invalidValueIsRejectedWithTheAllowedOnes(String key, String value, String allowed) {
        assertThatThrownBy(() -> BackupSettings.of(Map.of(key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("'" + key + "'", "'" + value + "'", "allowed: " + allowed);
    }
}
