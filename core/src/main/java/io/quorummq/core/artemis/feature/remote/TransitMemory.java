/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the heap that messages of other shards occupy on this one. */
final class TransitMemory {
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    TransitMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(long change) {
        bytes.addAndGet(change);
    }

    boolean isFull() {
        return bytes.get() >= bytesMax;
    }

    long bytes() {
        return bytes.get();
    }
}
