/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Polls a condition until it holds or a timeout expires. */
final class ConditionPoller {
    private static final Duration POLL = Duration.ofMillis(20);

    private final LongSupplier nanoTime;
    private final Duration period;

    ConditionPoller(LongSupplier nanoTime) {
        this(nanoTime, POLL);
    }

    ConditionPoller(LongSupplier nanoTime, Duration period) {
        this.nanoTime = nanoTime;
        this.period = period;
    }

    /** Returns whether the condition became true within the given time. */
    boolean until(Duration max, BooleanSupplier isSo) throws InterruptedException {
        return whileChanging(max, () -> "", isSo);
    }

    /** Returns whether the condition became true before the state had remained unchanged for the given time. */
    boolean whileChanging(Duration stillMax, Supplier<String> state, BooleanSupplier isSo) throws InterruptedException {
        var changed = nanoTime.getAsLong();
        var last = state.get();
        while (!isSo.getAsBoolean()) {
            var now = state.get();
            if (!now.equals(last)) {
                last = now;
                changed = nanoTime.getAsLong();
            } else if (nanoTime.getAsLong() - changed > stillMax.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(period.toNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return true;
    }

    /** Polls until a value is present and returns it, or returns empty after the timeout. */
    <T> Optional<T> untilPresent(Duration max, Supplier<Optional<T>> sought) throws InterruptedException {
        var begun = nanoTime.getAsLong();
        while (true) {
            var found = sought.get();
            if (found.isPresent() || nanoTime.getAsLong() - begun > max.toNanos()) {
                return found;
            }
            LockSupport.parkNanos(period.toNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
