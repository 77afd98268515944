/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * One live file, with its length and the checksum of each block kept consistent with its contents.
 *
 * <p>Only the apply thread modifies it. Other threads verify what they read against the checksums without a lock. Only
 * if that fails do they retry under the lock that the apply thread holds while it changes bytes and checksums.
 *
 * <p>While the log is replayed, the bytes on disk may be newer than the checksums. The checksums of appended bytes do
 * not depend on the disk and stay correct. A block in which existing bytes are overwritten is marked <em>unsure</em>,
 * and its checksum is recomputed when the replay has finished.
 */
final class StoredFile {
    /** The maximum file length: a million blocks of the default size. */
    static final long LENGTH_MAX = 64L << 30;

    private final FileId id;
    private final DeferredWrites data;
    private final BlockChecksums blockSums;
    private final int blockBytes;
    private final Object change = new Object();
    private final BitSet unsure = new BitSet();
    private volatile FileName name;
    private volatile long length;
    /** The block checksums. The array may be longer than the file needs, padded with zeros. */
    private volatile int[] sums;

    private volatile boolean deleted;
    /**
     * The offset at and after which nothing has been written since the file was last truncated there, so those bytes
     * are zeros.
     */
    private volatile long zeroFrom;

    private @Nullable FileImage image;

    StoredFile(FileImage image, DeferredWrites data, BlockChecksums blockSums) {
        id = image.id();
        name = image.name();
        length = image.length();
        zeroFrom = image.zeroFrom();
        sums = image.copyOfSums();
        this.image = image;
        this.data = data;
        this.blockSums = blockSums;
        blockBytes = blockSums.blockBytes();
    }

    FileId id() {
        return id;
    }

    FileName name() {
        return name;
    }

    long length() {
        return length;
    }

    long zeroFrom() {
        return zeroFrom;
    }

    int blocks() {
        return blocks(length);
    }

    String description() {
        return data.path(id) + " (" + name + ")";
    }

    /**
     * Returns an image of the file's current metadata. A new image is created only if the file changed since the last
     * call.
     */
    FileImage image() {
        var current = image;
        if (current == null) {
            current = new FileImage(id, name, length, zeroFrom, Arrays.copyOf(sums, blocks()));
            image = current;
        }
        return current;
    }

    /** Returns an image of the file's current metadata. Unlike {@link #image}, this may be called from any thread. */
    FileImage concurrentImage() {
        synchronized (change) {
            return new FileImage(id, name, length, zeroFrom, Arrays.copyOf(sums, blocks()));
        }
    }

    /** Marks the file as deleted, so that readers do not mistake missing bytes for damage. */
    void delete() {
        deleted = true;
    }

    void rename(FileName newName) {
        name = newName;
        image = null;
    }

    void write(long offset, ByteBuffer source, boolean redo) {
        var bytes = source.duplicate();
        long end = offset + bytes.remaining();
        synchronized (change) {
            image = null;
            int[] current = grown(Math.max(length, end));
            var part = bytes.duplicate();
            for (long from = offset; from < end; ) {
                long blockEnd = (from / blockBytes + 1) * blockBytes;
                long to = Math.min(end, blockEnd);
                part.limit(bytes.position() + (int) (to - offset));
                updateSum(current, from, to, blockSums.of(part, inBlock(from)), redo);
                from = to;
            }
            data.write(id, offset, bytes);
            sums = current;
            zeroFrom = Math.max(zeroFrom, end);
            length = Math.max(length, end);
        }
    }

    private void updateSum(int[] current, long from, long to, int added, boolean redo) {
        int block = block(from);
        long blockEnd = (block + 1L) * blockBytes;
        if (inBlock(from) == 0 && to >= Math.min(blockEnd, zeroFrom)) {
            current[block] = added;
            unsure.clear(block);
        } else if (from >= zeroFrom) {
            current[block] ^= added;
        } else if (redo) {
            unsure.set(block);
        } else {
            current[block] ^= added ^ onDisk(from, Math.min(to, zeroFrom));
        }
    }

    void truncate(long newLength, boolean redo) {
        synchronized (change) {
            image = null;
            if (newLength >= length) {
                data.zero(id, length, newLength);
                sums = grown(newLength);
            } else {
                int[] current = Arrays.copyOf(sums, blocks(newLength));
                unsure.clear(current.length, Math.max(current.length, unsure.length()));
                if (inBlock(newLength) != 0 && newLength < zeroFrom) {
                    int block = block(newLength);
                    if (redo) {
                        unsure.set(block);
                    } else {
                        current[block] ^= onDisk(newLength, Math.min((block + 1L) * blockBytes, zeroFrom));
                    }
                }
                data.truncate(id, newLength);
                sums = current;
                zeroFrom = Math.min(zeroFrom, newLength);
            }
            length = newLength;
        }
    }

    void fill(long newLength) {
        synchronized (change) {
            image = null;
            data.zero(id, 0, newLength);
            sums = new int[blocks(newLength)];
            unsure.clear();
            zeroFrom = 0;
            length = newLength;
        }
    }

    /**
     * Recomputes the unsure checksums from the disk. Called when the replay has finished, so that the disk and the
     * table are at the same entry.
     */
    void redoPassed() {
        synchronized (change) {
            if (unsure.isEmpty()) {
                return;
            }
            image = null;
            int[] current = sums.clone();
            for (int block = unsure.nextSetBit(0); block >= 0; block = unsure.nextSetBit(block + 1)) {
                long start = (long) block * blockBytes;
                current[block] = onDisk(start, Math.min(start + blockBytes, length));
            }
            unsure.clear();
            sums = current;
        }
    }

    /**
     * Returns the contribution of the bytes on disk to their block's checksum. Missing bytes count as zeros, so that
     * the checksum stays wrong and the damage is detected.
     */
    private int onDisk(long from, long to) {
        var old = ByteBuffer.allocate((int) (to - from));
        try {
            data.read(id, from, old);
        } catch (IOException e) {
            throw new StoreFailureException("reading " + description() + " at offset " + from, e);
        }
        return blockSums.of(old.clear(), inBlock(from));
    }

    /**
     * Fills the buffer from the offset, verifying every block in the range. The whole range must lie within the file.
     */
    void read(long offset, ByteBuffer into) {
        if (offset < 0 || offset + into.remaining() > length) {
            throw new IllegalArgumentException("cannot read " + into.remaining() + " bytes at offset " + offset + " of "
                    + description() + ", whose length is " + length);
        }
        @Nullable ByteBuffer scratch = null;
        long at = offset;
        while (into.hasRemaining()) {
            int wanted = Math.min(into.remaining(), blockBytes - inBlock(at));
            if (wanted == blockBytes) {
                requirePresent(readBlock(block(at), into.slice(into.position(), wanted)), wanted, at);
            } else {
                scratch = scratch == null ? ByteBuffer.allocate(blockBytes) : scratch;
                requirePresent(readBlock(block(at), scratch), inBlock(at) + wanted, at);
                into.put(into.position(), scratch, inBlock(at), wanted);
            }
            into.position(into.position() + wanted);
            at += wanted;
        }
    }

    private void requirePresent(int present, int needed, long offset) {
        if (present < needed) {
            throw new IllegalStateException(
                    description() + " was truncated or deleted while it was being read at offset " + offset);
        }
    }

    /**
     * Reads and verifies one block, or the part of it that the file has, into the start of a block-sized buffer.
     * Returns the number of bytes read, or 0 if the block or the file no longer exists.
     */
    int readBlock(int block, ByteBuffer into) {
        try {
            int unlocked = readIfIntact(block, into);
            if (unlocked >= 0) {
                return unlocked;
            }
            synchronized (change) {
                if (deleted || block >= blocks()) {
                    return 0;
                }
                int locked = readIfIntact(block, into);
                if (locked < 0) {
                    throw damage(block, "its checksum does not match");
                }
                return locked;
            }
        } catch (IOException e) {
            throw damage(block, "it cannot be read: " + e);
        }
    }

    private int readIfIntact(int block, ByteBuffer into) throws IOException {
        int[] current = sums;
        long start = (long) block * blockBytes;
        int present = (int) Math.min(blockBytes, length - start);
        if (block >= current.length || present <= 0) {
            return -1;
        }
        into.clear().limit(present);
        int read = data.read(id, start, into);
        return read == present && blockSums.of(into.flip(), 0) == current[block] ? present : -1;
    }

    private DamageException damage(int block, String reason) {
        return new DamageException(description(), (long) block * blockBytes, reason);
    }

    private int[] grown(long newLength) {
        int blocks = blocks(newLength);
        return blocks <= sums.length ? sums : Arrays.copyOf(sums, Math.max(blocks, sums.length + sums.length / 2));
    }

    private int blocks(long bytes) {
        return (int) Math.ceilDiv(bytes, blockBytes);
    }

    private int block(long offset) {
        return (int) (offset / blockBytes);
    }

    private int inBlock(long offset) {
        return (int) (offset % blockBytes);
    }
}
