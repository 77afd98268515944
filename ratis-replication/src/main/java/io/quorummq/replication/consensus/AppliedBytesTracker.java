/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.TreeMap;

/**
 * Tracks the number of entry bytes applied up to each log index, so that replication lag can be reported in bytes. The
 * values are sampled, so they are accurate to within a few entries.
 */
final class AppliedBytesTracker {
    static final int ENTRIES_PER_SAMPLE = 16;
    static final int SAMPLES_MAX = 8_192;

    private final TreeMap<Long, Long> bytesUpTo = new TreeMap<>();
    private long bytes;

    synchronized void applied(long index, int entryBytes) {
        if (!bytesUpTo.isEmpty() && index < bytesUpTo.lastKey()) {
            // The log is being replayed after a restart.
            bytesUpTo.clear();
        }
        bytes += entryBytes;
        if (bytesUpTo.isEmpty() || index - bytesUpTo.lastKey() >= ENTRIES_PER_SAMPLE) {
            bytesUpTo.put(index, bytes);
            if (bytesUpTo.size() > SAMPLES_MAX) {
                bytesUpTo.pollFirstEntry();
            }
        }
    }

    /**
     * Returns the applied bytes of the entries after an index. The result is a lower bound if the samples do not reach
     * back that far.
     */
    synchronized long bytesAfter(long index) {
        var sample = bytesUpTo.floorEntry(index);
        if (sample != null) {
            return bytes - sample.getValue();
        }
        return bytesUpTo.isEmpty() ? 0 : bytes - bytesUpTo.firstEntry().getValue();
    }
}
