/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.process.ProgressReporter;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the demo's steps in sequence and prints each with its duration. A slow step also prints its progress while it
 * runs.
 */
final class DemoStepRunner {
    private final PrintWriter out;
    private final LongSupplier nanoTime;
    private final Duration period;
    private int done;

    /**
     * Creates a step runner.
     *
     * @param period the interval between progress lines for a running step
     */
    DemoStepRunner(PrintWriter out, LongSupplier nanoTime, Duration period) {
        this.out = out;
        this.nanoTime = nanoTime;
        this.period = period;
    }

    DemoStepRunner(PrintWriter out, LongSupplier nanoTime) {
        this(out, nanoTime, ProgressReporter.PERIOD);
    }

    int done() {
        return done;
    }

    void title(String text) {
        out.println(text);
        out.flush();
    }

    /** Prints a note on the preceding step. */
    void print(String text) {
        out.println(" ".repeat(20) + text);
        out.flush();
    }

    <T> T step(String what, Callable<T> action) throws Exception {
        return step(what, () -> what, action);
    }

    /**
     * Runs a step and prints its outcome.
     *
     * @param state describes what the step is waiting for, and is printed if the step is slow
     */
    <T> T step(String what, Supplier<String> state, Callable<T> action) throws Exception {
        var begun = nanoTime.getAsLong();
        var progress = ProgressReporter.every(period, state, now -> print("...", begun, now));
        T result;
        try {
            result = action.call();
            progress.close();
        } catch (Exception e) {
            progress.close();
            print("FAILED", begun, what + ": " + e.getMessage());
            throw e;
        }
        print("ok", begun, what);
        done++;
        return result;
    }

    private void print(String outcome, long begun, String what) {
        var millis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - begun);
        out.printf("  %-6s %6d ms  %s%n", outcome, millis, what);
        out.flush();
    }

    /** Fails the demo if the actual value differs from the expected one. */
    static void expect(String what, Object promised, Object found) {
        if (!Objects.equals(promised, found)) {
            throw new DemoFailure(what + ": expected '" + promised + "' but was '" + found + "'");
        }
    }

    static void expect(String what, boolean holds) {
        if (!holds) {
            throw new DemoFailure("check failed: " + what);
        }
    }
}
