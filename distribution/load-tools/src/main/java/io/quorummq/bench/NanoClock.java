/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.concurrent.locks.LockSupport;

/** The monotonic clock of a benchmark run, in nanoseconds since an arbitrary origin. */
interface NanoClock {
    /** The system's monotonic clock. */
    NanoClock SYSTEM = new NanoClock() {
        @Override
        public long now() {
            return System.nanoTime();
        }

        @Override
        public void waitUntil(long time) {
            for (long left = time - now(); left > 0 && !Thread.currentThread().isInterrupted(); left = time - now()) {
                LockSupport.parkNanos(left);
            }
        }
    };

    /** Returns the current time. Only differences between values are meaningful. */
    long now();

    /** Blocks until the given time or until the thread is interrupted. Returns immediately if the time has passed. */
    void waitUntil(long time);
}
