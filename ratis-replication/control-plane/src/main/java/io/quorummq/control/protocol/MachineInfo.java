/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * Information that a node reports about its machine for the cluster status.
 *
 * @param console the URL of the node's web console; empty if the console is not available
 * @param version the node's version of QuorumMQ
 * @param backupAgeSeconds the time since the start of the cluster's newest scheduled backup; null if the node knows of
 *     none
 */
public record MachineInfo(
        long diskFreeBytes,
        long diskTotalBytes,
        String console,
        @JsonUnwrapped MemoryStatus memory,

        String version,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long backupAgeSeconds) {
    /** Parses the information. Returns null for a node that did not respond. */
    static @Nullable MachineInfo of(JsonNode json) {
        return json.has("console")
                ? new MachineInfo(
                        JsonMembers.number(json, "diskFreeBytes"),
                        JsonMembers.number(json, "diskTotalBytes"),
                        JsonMembers.text(json, "console"),
                        MemoryStatus.of(json),
                        JsonMembers.text(json, "version"),
                        json.hasNonNull("backupAgeSeconds") ? JsonMembers.number(json, "backupAgeSeconds") : null)
                : null;
    }
}
