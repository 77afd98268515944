/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Measures the live heap of this process with any of the JDK's garbage collectors. Not thread-safe. */
final class LiveHeapSampler {
    /** The collectors of G1, Serial and Parallel that leave no garbage behind. */
    private static final Set<String> FULL_COLLECTORS = Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep");

    private static final String G1_YOUNG_COLLECTOR = "G1 Young Generation";

    /** These pauses leave all young garbage behind, and are not among the collections that free the old generation. */
    private static final String G1_MARKING_PAUSES = "G1 Concurrent GC";

    /** After marking, G1 runs one young collection and then up to eight mixed ones. */
    private static final int G1_COLLECTIONS_AFTER_MARKING = 9;

    private static final int GARBAGE_BYTES = 64 << 10;

    private final List<GarbageCollectorMXBean> collectors =
            ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
                    .filter(collector -> !collector.getName().endsWith("Pauses")) // These report no heap usage.
                    .filter(collector -> !collector.getName().equals(G1_MARKING_PAUSES))
                    .toList();
    private final List<String> heapPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .toList();
    private long collections;
    private Sample latest = new Sample(Long.MAX_VALUE, false);

    @SuppressWarnings("unused") // Prevents the JIT compiler from eliminating the allocation.
    private volatile byte @Nullable [] garbage;

    /**
     * An upper bound on the live heap.
     *
     * @param isExact whether a full collection has run since the previous sample, so that the value includes no
     *     garbage
     */
    record Sample(long bytes, boolean isExact) {}

    LiveHeapSampler() {
        sample(); // Discard the first sample, because an earlier full collection says nothing about current usage.
    }

    /** Returns the heap usage after the most recent collection. This is cheap and does not trigger a collection. */
    Sample sample() {
        var count = collectionCount();
        var isNew = count != collections;
        if (isNew) {
            collections = count;
            latest = afterLatestCollection();
        }
        var runtime = Runtime.getRuntime();
        return new Sample(
                Math.min(latest.bytes(), runtime.totalMemory() - runtime.freeMemory()), isNew && latest.isExact());
    }

    /**
     * Collects garbage and returns the heap usage afterwards. The result is empty if no collection ran: the Serial and
     * Parallel collectors skip an explicit one while native code, such as a decompressor, accesses an array.
     *
     * <p>The launcher configures G1 to run an explicit collection concurrently, because the pause of a full collection could cause
     * an election. A concurrent cycle only finds the garbage in the old generation. G1 frees it in the following collections, which
     * an idle node would never run, so this method triggers them by allocating short-lived arrays.
     *
     * @param enoughBytes a heap usage that is low enough to stop collecting
     */
    OptionalLong collect(long enoughBytes) {
        var fullBefore = fullCollectionCount();
        System.gc();
        var sample = sample();
        if (collectors.stream().anyMatch(collector -> collector.getName().equals(G1_YOUNG_COLLECTOR))) {
            var last = collections + G1_COLLECTIONS_AFTER_MARKING;
            while (!sample.isExact() && sample.bytes() >= enoughBytes && collections < last) {
                garbage = new byte[GARBAGE_BYTES];
                sample = sample();
            }
            garbage = null;
        } else if (fullBefore.isPresent() && fullBefore.equals(fullCollectionCount())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(sample.bytes());
    }

    /** Returns the number of full collections, or empty if the collector has none. */
    private OptionalLong fullCollectionCount() {
        return collectors.stream()
                .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .findFirst();
    }

    private long collectionCount() {
        var count = 0L;
        for (var collector : collectors) {
            count += collector.getCollectionCount();
        }
        return count;
    }

    private Sample afterLatestCollection() {
        var sample = latest;
        var endMillis = Long.MIN_VALUE;
        for (var collector : collectors) {
            var info = collector.getLastGcInfo();
            if (info != null && info.getEndTime() >= endMillis) {
                endMillis = info.getEndTime();
                sample = new Sample(heapAfter(info), FULL_COLLECTORS.contains(collector.getName()));
            }
        }
        return sample;
    }

    private long heapAfter(GcInfo collection) {
        return collection.getMemoryUsageAfterGc().entrySet().stream()
                .filter(pool -> heapPools.contains(pool.getKey()))
                .mapToLong(pool -> pool.getValue().getUsed())
                .sum();
    }
}
