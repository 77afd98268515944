/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * Identifies the contents of one file. Ids are assigned through the log, are never reused, and do not change when a
 * file is renamed.
 */
public record FileId(long value) implements Comparable<FileId> {
    /** The id of the first file that is created through a log. */
    public static final FileId FIRST = new FileId(1);

    public FileId {
        if (value < 1) {
            throw new IllegalArgumentException("invalid file id " + value + ": must be at least 1");
        }
    }

    /** Returns the id that follows this one. */
    public FileId next() {
        return new FileId(value + 1);
    }

    @Override
    public int compareTo(FileId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
