/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A clock that moves only when it is advanced. */
final class ManualClock implements LongSupplier {
    private long now = 1_000_000_000;

    @Override
    public long getAsLong() {
        return now;
    }

    ManualClock advance(Duration time) {
        now += time.toNanos();
        return this;
    }
}
