/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls and retries on the calling thread. Every method makes its first attempt at once, and throws if the thread is
 * interrupted during a pause. Tests pass a clock and a sleeper with which no real time passes.
 */
public record Poller(LongSupplier nanoTicker, Sleeper sleeper) {
    public static final Poller SYSTEM =
            new Poller(System::nanoTime, time -> new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS));

    public void sleep(Duration time) throws InterruptedException {
        sleeper.sleep(time);
    }

    /** Returns the time that has passed since the given reading of {@link #nanoTicker}. */
    public Duration since(long nanos) {
        return Duration.ofNanos(nanoTicker.getAsLong() - nanos);
    }

    /** Returns the first result that is final, or the last one once the timeout has passed. */
    public <T, E extends Exception> T poll(
            Duration timeout, Duration period, Attempt<T, E> attempt, Predicate<T> isFinal)
            throws E, InterruptedException {
        var begun = nanoTicker.getAsLong();
        while (true) {
            var result = attempt.run();
            if (isFinal.test(result) || since(begun).compareTo(timeout) >= 0) {
                return result;
            }
            sleep(period);
        }
    }

    /** Returns whether the condition became true before the timeout. */
    public <E extends Exception> boolean until(Duration timeout, Duration period, Attempt<Boolean, E> condition)
            throws E, InterruptedException {
        return poll(timeout, period, condition, holds -> holds);
    }

    /** Returns whether the condition became true before the state had remained unchanged for the timeout. */
    public <E extends Exception> boolean whileChanging(
            Duration timeout, Duration period, Supplier<String> state, Attempt<Boolean, E> condition)
            throws E, InterruptedException {
        var changed = nanoTicker.getAsLong();
        var last = state.get();
        while (!condition.run()) {
            var now = state.get();
            if (!now.equals(last)) {
                last = now;
                changed = nanoTicker.getAsLong();
            } else if (since(changed).compareTo(timeout) >= 0) {
                return false;
            }
            sleep(period);
        }
        return true;
    }

    /**
     * Repeats a call until it succeeds, and otherwise throws its last failure.
     *
     * @param shouldRetry is asked about each failure before the timeout
     */
    public <T> T retry(Duration timeout, Duration period, Supplier<T> call, Predicate<RuntimeException> shouldRetry)
            throws InterruptedException {
        var begun = nanoTicker.getAsLong();
        while (true) {
            try {
                return call.get();
            } catch (RuntimeException e) {
                if (since(begun).compareTo(timeout) >= 0 || !shouldRetry.test(e)) {
                    throw e;
                }
            }
            sleep(period);
        }
    }

    /** Pauses the calling thread. */
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    /** One query. Its failure ends the polling. */
    public interface Attempt<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }
}
