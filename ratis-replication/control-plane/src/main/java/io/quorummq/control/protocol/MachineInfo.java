/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Information that a node reports about its machine for the cluster status.
 *
 * @param console the URL of the node's web console; empty if the console is not available
 * @param memory null if the node runs a version that does not report it
 */
public record MachineInfo(
        long diskFreeBytes,
        long diskTotalBytes,
        String console,
        @Nullable MemoryStatus memory) {
    void addTo(Map<String, Object> members) {
        members.put("diskFreeBytes", diskFreeBytes);
        members.put("diskTotalBytes", diskTotalBytes);
        members.put("console", console);
        if (memory != null) {
            memory.addTo(members);
        }
    }

    /** Parses the information. Returns null for a node that did not respond or runs the first release. */
    static @Nullable MachineInfo of(Json json) {
        var console = json.textOrNull("console");
        return console == null
                ? null
                : new MachineInfo(
                        json.number("diskFreeBytes"), json.number("diskTotalBytes"), console, MemoryStatus.of(json));
    }
}
