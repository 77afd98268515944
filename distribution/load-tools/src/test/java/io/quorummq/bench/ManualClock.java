/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;

/** A clock that advances only when a test advances it or waits on it. */
final class ManualClock implements NanoClock {
    private long now;

    ManualClock(long start) {
        now = start;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void waitUntil(long time) {
        now = Math.max(now, time);
    }

    void advance(Duration time) {
        now += time.toNanos();
    }
}
