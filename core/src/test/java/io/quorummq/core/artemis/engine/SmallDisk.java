/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.storage.DiskLimit;
import java.io.File;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The directory of a {@link LocalStorage}'s large messages, as a disk whose size a test can choose. */
public final class SmallDisk extends File {
    private static final long serialVersionUID = 1L;

    private final AtomicLong peakBytes = new AtomicLong();
    private volatile long sizeBytes = -1;
    private final transient AtomicReference<Runnable> beforeMeasuring = new AtomicReference<>(() -> {});

    /** Implemented by the storage manager. */
    interface Owner {
        SmallDisk disk();
    }

    SmallDisk(File directory) {
        super(directory.getPath());
    }

    public static SmallDisk of(TestEngine engine) {
        return ((Owner) engine.server().getStorageManager()).disk();
    }

    /** Leaves this much space above the default {@code min-disk-free}, or below it if negative, and resets the peak. */
    public void leave(long bytes) {
        sizeBytes = DiskLimit.DEFAULT_FREE_BYTES + usedBytes() + bytes;
        peakBytes.set(0);
    }

    /** Returns the most that the large messages have taken before any write. */
    public long peakBytes() {
        return peakBytes.get();
    }

    /** Runs the action once, just before the next large message is written or copied. */
    public void beforeNextWrite(Runnable action) {
        beforeMeasuring.set(action);
    }

    @Override
    public long getUsableSpace() {
        beforeMeasuring.getAndSet(() -> {}).run();
        if (sizeBytes < 0) {
            return super.getUsableSpace();
        }
        var used = usedBytes();
        peakBytes.accumulateAndGet(used, Math::max);
        return sizeBytes - used;
    }

    public long usedBytes() {
        return Arrays.stream(Objects.requireNonNullElse(listFiles(), new File[0]))
                .mapToLong(File::length)
                .sum();
    }
}
