/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.OptionalLong;

/**
 * A snapshot of a benchmarked server's memory and disk usage.
 *
 * @param heapBytes the size of the live objects in its Java heaps after a garbage collection, if requested
 * @param diskBytes the total size of the files in its data directories, if any were given
 * @param residentKilobytes the resident memory of its processes, or 0 if none were given
 */
record ServerUsageSnapshot(OptionalLong heapBytes, OptionalLong diskBytes, long residentKilobytes) {
    /** The server's usage before and after a round. */
    record Change(ServerUsageSnapshot before, ServerUsageSnapshot after) {}
}
