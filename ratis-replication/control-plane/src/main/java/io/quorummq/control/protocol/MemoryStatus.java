/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorummq.core.memory.MemoryAlarm;
import java.util.Locale;

/**
 * The heap usage of a node and the state of its memory alarm.
 *
 * @param alarm {@code clear}, {@code throttling} or {@code rejecting}
 */
public record MemoryStatus(
        long heapLiveBytes,
        long heapMaxBytes,
        @JsonProperty("memoryAlarm") String alarm) {
    /** Returns the current status of this node. */
    public static MemoryStatus of(MemoryAlarm alarm) {
        return new MemoryStatus(
                alarm.liveBytes(), alarm.heapBytes(), alarm.state().name().toLowerCase(Locale.ROOT));
    }

    static MemoryStatus of(JsonNode json) {
        return new MemoryStatus(
                JsonMembers.number(json, "heapLiveBytes"),
                JsonMembers.number(json, "heapMaxBytes"),
                JsonMembers.text(json, "memoryAlarm"));
    }
}
