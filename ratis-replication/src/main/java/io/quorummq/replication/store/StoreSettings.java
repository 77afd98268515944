/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/** How a store is laid out. All replicas of a group must use the same block size; an existing store keeps the one it has. */
public record StoreSettings(int blockBytes, int openFilesMax) {
    /** Blocks of 64 KB, at most 512 files open (two descriptors each). */
    public static final StoreSettings DEFAULT = new StoreSettings(64 << 10, 512);

    public StoreSettings {
        if (blockBytes < 16 || blockBytes > 1 << 20) {
            throw new IllegalArgumentException(
                    "invalid block size " + blockBytes + ": must be between 16 and " + (1 << 20));
        }
        if (openFilesMax < 2) {
            throw new IllegalArgumentException("invalid limit of " + openFilesMax + " open files: must be at least 2");
        }
    }
}
