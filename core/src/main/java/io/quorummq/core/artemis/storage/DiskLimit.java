/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.config.Configuration;

/**
 * The disk limit at which the engine rejects producers. As in Artemis, {@code min-disk-free} takes precedence over {@code
 * max-disk-usage}.
 *
 * @param minFreeBytes -1 if not set
 * @param maxUsagePercent -1 if not set
 */
public record DiskLimit(long minFreeBytes, int maxUsagePercent) {
    /** The default of {@code min-disk-free}. */
    public static final long DEFAULT_FREE_BYTES = 256L << 20;

    private static final double PERCENT = 100.0;

    public static DiskLimit of(Configuration configuration) {
        return new DiskLimit(configuration.getMinDiskFree(), configuration.getMaxDiskUsage());
    }

    /** Returns the free space that a disk of this size must keep, or 0 if there is no limit. */
    public long requiredFreeBytes(long diskBytes) {
        if (minFreeBytes >= 0) {
            return minFreeBytes;
        }
        return maxUsagePercent >= 0 ? (long) (diskBytes * (PERCENT - maxUsagePercent) / PERCENT) : 0;
    }

    /** Returns the free space from which a node derives its own thresholds, even if only a percentage is set. */
    public long nodeFreeBytes() {
        return minFreeBytes > 0 ? minFreeBytes : DEFAULT_FREE_BYTES;
    }

    /** Returns the higher of the two amounts. */
    public long keptFreeBytes(LongSupplier diskBytes) {
        return minFreeBytes > 0 ? minFreeBytes : Math.max(nodeFreeBytes(), requiredFreeBytes(diskBytes.getAsLong()));
    }

    /** Describes the setting for use in an error message, after "more than" or "fewer than". */
    public String description() {
        return minFreeBytes >= 0
                ? "min-disk-free in broker.xml"
                : "the free space that max-disk-usage in broker.xml requires";
    }
}
