/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import io.quorummq.core.PluginProperties;
import java.time.Duration;

/**
 * The thresholds of automatic shard splits.
 *
 * @param queues the number of queues at which a shard is split; zero turns splits by queue count off
 * @param busyTime how long a node must have been busy before a shard that it leads is split; zero turns that off
 * @param busyPercent the processor usage from which a node is busy
 * @param idlePercent the processor usage up to which a node is idle
 * @param pause the time between the end of a split and the next automatic one
 * @param bytes the size of the stored messages at which a shard is split; zero turns splits by size off
 */
public record AutoSplitSettings(
        int queues,
        Duration busyTime,
        int busyPercent,
        int idlePercent,
        Duration pause,
        Duration checkPeriod,
        long bytes) {
    static AutoSplitSettings of(PluginProperties read) {
        read.removed(
                "split-spreads-tenants",
                "false",
                "An automatic split divides a tenant only after 'quorummq tenant set NAME spread=1'");
        return new AutoSplitSettings(
                read.integer("split-queues", 10_000, 0, 1_000_000),
                read.seconds("split-busy-seconds", Duration.ofMinutes(10), 0, 604_800),
                read.integer("split-busy-percent", 80, 1, 100),
                read.integer("split-idle-percent", 50, 1, 100),
                read.seconds("split-pause-seconds", Duration.ofMinutes(5), 1, 86_400),
                read.seconds("split-check-seconds", Duration.ofSeconds(30), 1, 3600),
                read.number("split-bytes", 100L << 30, 0, Long.MAX_VALUE));
    }
}
