/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.memory.MemoryAlarm;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap usage of a node and the state of its memory alarm.
 *
 * @param alarm {@code clear}, {@code throttling} or {@code rejecting}
 */
public record MemoryStatus(long heapLiveBytes, long heapMaxBytes, String alarm) {
    /** Returns the current status of this node. */
    public static MemoryStatus of(MemoryAlarm alarm) {
        return new MemoryStatus(
                alarm.liveBytes(), alarm.heapBytes(), alarm.state().name().toLowerCase(Locale.ROOT));
    }

    /** Parses the status. Returns null for a node whose version does not report its memory. */
    static @Nullable MemoryStatus of(Json json) {
        var alarm = json.textOrNull("memoryAlarm");
        return alarm == null
                ? null
                : new MemoryStatus(json.number("heapLiveBytes"), json.number("heapMaxBytes"), alarm);
    }

    void addTo(Map<String, Object> members) {
        members.put("heapLiveBytes", heapLiveBytes);
        members.put("heapMaxBytes", heapMaxBytes);
        members.put("memoryAlarm", alarm);
    }
}
