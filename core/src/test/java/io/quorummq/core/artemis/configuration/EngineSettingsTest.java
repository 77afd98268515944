/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.queue.trace.TraceSettings;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineSettingsTest {
    @Test
    void defaultsApplyWhenNothingIsSet() {
        var settings = EngineSettings.of(Map.of());

        assertThat(settings).isEqualTo(EngineSettings.DEFAULT);
        assertThat(settings.leasedMessagesMax()).isEqualTo(100_000);
        assertThat(settings.leasedBytesMax()).isEqualTo(256L << 20);
        assertThat(settings.brokerLeasedMessagesMax()).isEqualTo(1_000_000);
        assertThat(settings.brokerLeasedBytesMax())
                .isEqualTo(Runtime.getRuntime().maxMemory() / 4);
        assertThat(settings.delayedMessagesMax()).isEqualTo(100_000_000);
        assertThat(settings.delayedBytesMax())
                .isEqualTo(Math.max(64L << 20, Runtime.getRuntime().maxMemory() / 8));
        assertThat(settings.delayMax()).isEqualTo(Duration.ofDays(366));
        assertThat(settings.pushedBytesMax()).isEqualTo(1L << 30);
        assertThat(settings.alarm()).isEqualTo(new MemoryAlarmSettings(85, 80, Duration.ofSeconds(5)));
    }

    @Test
    void everyKeyIsRead() {
        assertThat(EngineSettings.of(Map.ofEntries(
                        Map.entry("leased-messages-max", "1"),
                        Map.entry("leased-bytes-max", "2"),
                        Map.entry("broker-leased-messages-max", "3"),
                        Map.entry("broker-leased-bytes-max", "4"),
                        Map.entry("delayed-messages-max", "5"),
                        Map.entry("delayed-bytes-max", "6"),
                        Map.entry("delay-seconds-max", "7"),
                        Map.entry("age-scan-seconds", "8"),
                        Map.entry("read-coalescing-millis", "0"),
                        Map.entry("drain-timeout-millis", "1300"),
                        Map.entry("qpid-jms-redelivered-flag", "false"),
                        Map.entry("check-remote-sends", "true"),
                        Map.entry("pushed-bytes-max", "9"),
                        Map.entry("rewind-disk-max", "10"),
                        Map.entry("unpaged-idle-messages", "12"),
                        Map.entry("memory-alarm-percent", "70"),
                        Map.entry("memory-alarm-clear-percent", "60"),
                        Map.entry("memory-alarm-throttle-seconds", "11"),
                        Map.entry("as-sent-addresses", "a, b.*"))))
                .isEqualTo(new EngineSettings(
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        Duration.ofSeconds(7),
                        Duration.ofSeconds(8),
                        Duration.ZERO,
                        Duration.ofMillis(1300),
                        false,
                        9,
                        10,
                        12,
                        List.of("a", "b.*"),
                        TraceSettings.DEFAULT,
                        new MemoryAlarmSettings(70, 60, Duration.ofSeconds(11)),
                        EngineSettings.DEFAULT.limits(),
                        MemoryBudget.ofThisProcess()));
    }

    @ParameterizedTest
    @CsvSource({
        "leased-messages-max, 0",
        "leased-bytes-max, -1",
        "memory-alarm-percent, 100",
        "memory-alarm-clear-percent, 86",
        "broker-leased-messages-max, 0",
        "broker-leased-messages-max, many",
        "broker-leased-bytes-max, 1M",
        "broker-leased-bytes-max, 9223372036854775808",
        "delayed-messages-max, 0",
        "check-remote-sends, false",
        "leased-message-max, 1"
    })
    void invalidSettingIsRejectedByName(String key, String value) {
        assertThatThrownBy(() -> EngineSettings.of(Map.of(key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(key);
    }

    @Test
    void traceSettingsAreReadAndValidated() {
        var set = Map.of(
                "trace-retention-seconds",
                "60",
                "trace-disk-max",
                "3000000",
                "trace-otlp-endpoint",
                "http://collector:4318",
                "trace-otlp-headers",
                "a=b c, d=e=");

        assertThat(EngineSettings.of(Map.of()).trace())
                .isEqualTo(new TraceSettings(Duration.ofDays(3), 1L << 30, Optional.empty(), Map.of()));
        assertThat(EngineSettings.of(set).trace())
                .isEqualTo(new TraceSettings(
                        Duration.ofMinutes(1),
                        3_000_000,
                        Optional.of(URI.create("http://collector:4318/v1/traces")),
                        Map.of("a", "b c", "d", "e=")));
        assertThatThrownBy(() -> EngineSettings.of(Map.of("trace-otlp-endpoint", "collector:4318")))
                .hasMessageContaining("an http or https URL");
        assertThatThrownBy(() -> EngineSettings.of(Map.of("trace-otlp-headers", "Bearer secret")))
                .hasMessageContaining("NAME=VALUE")
                .hasMessageNotContaining("secret");
    }
}
