/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * An immutable snapshot of one file's metadata in the file table at a given log position. It does not include the
 * file's contents.
 */
public final class FileImage {
    private final FileId id;
    private final FileName name;
    private final long length;
    private final long zeroFrom;
    private final int[] sums;

    /** Creates an image, which takes ownership of the checksum array. */
    FileImage(FileId id, FileName name, long length, long zeroFrom, int[] sums) {
        this.id = id;
        this.name = name;
        this.length = length;
        this.zeroFrom = zeroFrom;
        this.sums = sums;
    }

    public FileId id() {
        return id;
    }

    public FileName name() {
        return name;
    }

    public long length() {
        return length;
    }

    /** Returns the offset from which the file is known to contain only zeros. */
    long zeroFrom() {
        return zeroFrom;
    }

    public int blocks() {
        return sums.length;
    }

    int sum(int block) {
        return sums[block];
    }

    int[] copyOfSums() {
        return sums.clone();
    }
}
