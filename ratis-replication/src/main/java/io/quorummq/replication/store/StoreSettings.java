/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * The layout settings of a store. All replicas of a group must use the same block size, and an existing store keeps the
 * block size that it has.
 */
public record StoreSettings(int blockBytes, int openFilesMax) {
    /** The defaults: blocks of 64 KB, and at most 512 open files with two descriptors each. */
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
