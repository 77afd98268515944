/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;

/**
 * Limits the total memory used by the bodies of in-flight push requests, so that hundreds of simultaneously slow
 * endpoints cannot fill the heap.
 */
final class PushBodyMemory {
    private final long bytesMax;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long taken;

    PushBodyMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Reserves memory for a body and returns whether that succeeded. The last reservation may exceed the limit, so that
     * a body of any size is eventually sent.
     *
     * @param again run when memory becomes available, if this reservation fails
     */
    synchronized boolean tryReserve(long bytes, Runnable again) {
        if (taken >= bytesMax) {
            waiting.add(again);
            return false;
        }
        taken += bytes;
        return true;
    }

    void release(long bytes) {
        var next = new ArrayList<Runnable>();
        synchronized (this) {
            taken -= bytes;
            // If nothing is in flight, wake all waiters, because no later release would wake the remaining ones.
            var most = taken <= 0 ? waiting.size() : taken < bytesMax ? 1 : 0;
            while (next.size() < most && !waiting.isEmpty()) {
                next.add(waiting.remove());
            }
        }
        next.forEach(Runnable::run);
    }
}
