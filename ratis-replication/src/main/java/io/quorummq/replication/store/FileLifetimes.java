/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.util.HashMap;
import java.util.Map;

/**
 * Tells whether files are deleted soon after they were written, as when consumers keep up. Such files need never reach the disk, because the Raft log has
 * their bytes. Ages are measured in the bytes that were written to all files. Only the apply thread calls the methods that change anything.
 */
final class FileLifetimes {
    /** Below this, there is too little to save. */
    static final long DELETED_BYTES_MIN = 16 << 20;

    /** An older file has been part of a checkpoint. */
    static final long YOUNG_BYTES = 48 << 20;

    /** The total at the creation of each young file. */
    private final Map<FileId, Long> births = new HashMap<>();

    private volatile long total;
    private long totalAtCheckpoint;
    private long diedYoung;
    private volatile boolean areShort;

    void created(FileId file) {
        births.put(file, total);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
    void written(long bytes) {
        total += bytes;
    }

    void deleted(FileId file, long bytes) {
        var birth = births.remove(file);
        if (birth != null && total - birth < YOUNG_BYTES) {
            diedYoung += bytes;
        }
    }

    /** Returns the bytes that were written to all files. */
    long total() {
        return total;
    }

    /** Returns whether most bytes between the last two checkpoints were in files that died young. */
    boolean areShort() {
        return areShort;
    }

    /** Returns the total until which the checkpoint that begins now should wait for its files to be deleted. */
    long checkpointBegins() {
        var written = total - totalAtCheckpoint;
        areShort = diedYoung >= Math.max(DELETED_BYTES_MIN, written / 2);
        totalAtCheckpoint = total;
        diedYoung = 0;
        births.values().removeIf(birth -> total - birth >= YOUNG_BYTES);
        return areShort ? total + written / 2 : 0;
    }
}
