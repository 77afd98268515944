/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import io.quorummq.core.PluginProperties;
import java.time.Duration;

/**
 * The thresholds of the {@link MemoryAlarm}.
 *
 * @param raisePercent the percentage of the heap that must be live for the alarm to be raised; 0 disables the alarm
 * @param clearPercent the percentage below which a raised alarm is cleared
 * @param throttleTime how long producers are throttled before they are rejected
 */
public record MemoryAlarmSettings(int raisePercent, int clearPercent, Duration throttleTime) {
    /** The key of {@link #raisePercent} in {@code broker.xml}. */
    public static final String RAISE_KEY = "memory-alarm-percent";

    private static final int DEFAULT_RAISE_PERCENT = 85;
    private static final int DEFAULT_HYSTERESIS_PERCENT = 5;
    private static final Duration DEFAULT_THROTTLE_TIME = Duration.ofSeconds(5);

    /** The settings that apply when {@code broker.xml} has none. */
    public static final MemoryAlarmSettings DEFAULT = new MemoryAlarmSettings(
            DEFAULT_RAISE_PERCENT, DEFAULT_RAISE_PERCENT - DEFAULT_HYSTERESIS_PERCENT, DEFAULT_THROTTLE_TIME);

    /** The settings of an alarm that is never raised. */
    public static final MemoryAlarmSettings DISABLED = new MemoryAlarmSettings(0, 0, DEFAULT_THROTTLE_TIME);

    /** Reads the properties, and rejects values that are out of range. */
    public static MemoryAlarmSettings of(PluginProperties read) {
        var raise = read.integer(RAISE_KEY, DEFAULT_RAISE_PERCENT, 0, 99);
        var clear = raise > DEFAULT_HYSTERESIS_PERCENT ? raise - DEFAULT_HYSTERESIS_PERCENT : raise;
        return new MemoryAlarmSettings(
                raise,
                read.integer("memory-alarm-clear-percent", clear, 1, raise == 0 ? 99 : raise),
                read.seconds("memory-alarm-throttle-seconds", DEFAULT_THROTTLE_TIME, 0, 3600));
    }

    public boolean isEnabled() {
        return raisePercent > 0;
    }
}
