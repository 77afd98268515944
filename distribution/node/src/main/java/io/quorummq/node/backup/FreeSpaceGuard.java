/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Stops one backup or archive before it fills its file system, or when the node shuts down. */
public final class FreeSpaceGuard implements WriteGuard {
    /** The number of bytes that are written between two checks of the free space. */
    private static final long CHECK_BYTES = 4 << 20;

    private final LongSupplier freeBytes;
    private final long minFreeBytes;
    private final BooleanSupplier isStopping;
    private final String remedy;
    private long allowedBytes;
    private @Nullable String rejection;

    FreeSpaceGuard(LongSupplier freeBytes, long minFreeBytes, BooleanSupplier isStopping) {
        this(freeBytes, minFreeBytes, isStopping, "free some space, or lower 'keep' of BackupPlugin");
    }

    /** Creates a guard whose error for a full disk ends with the given advice. */
    public FreeSpaceGuard(LongSupplier freeBytes, long minFreeBytes, BooleanSupplier isStopping, String remedy) {
        this.remedy = remedy;
        this.freeBytes = freeBytes;
        this.minFreeBytes = minFreeBytes;
        this.isStopping = isStopping;
    }

    @Override
    public synchronized void beforeWrite(int bytes) throws IOException {
        if (isStopping.getAsBoolean()) {
            rejection = "the node is stopping";
        } else if (rejection == null && bytes > allowedBytes) {
            var spareBytes = freeBytes.getAsLong() - minFreeBytes;
            allowedBytes = Math.min(spareBytes, Math.max(bytes, CHECK_BYTES));
            if (bytes > spareBytes) {
                rejection = "the disk is too full, because " + (minFreeBytes >> 20) + " MB must stay free; " + remedy;
            }
        }
        if (rejection != null) {
            throw new IOException(rejection);
        }
        allowedBytes -= bytes;
    }

    /** Returns why the backup was stopped, if this guard did that. */
    synchronized Optional<String> rejection() {
        return Optional.ofNullable(rejection);
    }
}
