/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import org.jspecify.annotations.Nullable;

/** The processor time that the validation on this thread may use. Time in which the thread does not run is free. */
final class CpuBudget implements AutoCloseable {
    static final String SETTING = "quorummq.cpu-millis";

    /** Reading the clock is a system call, which the validation of a small message never makes. */
    private static final int WORK_PER_READING = 1 << 14;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** The validator passes no context to a regular expression. */
    private static final ThreadLocal<@Nullable CpuBudget> CURRENT = new ThreadLocal<>();

    private final long millisMax;
    private long work;
    private boolean isRunning;
    private long startNanos;

    private CpuBudget(long millisMax) {
        this.millisMax = millisMax;
    }

    static CpuBudget open(long millisMax) {
        var budget = new CpuBudget(millisMax);
        CURRENT.set(budget);
        return budget;
    }

    /** Returns the open budget of this thread, or an unlimited one. */
    static CpuBudget current() {
        var budget = CURRENT.get();
        return budget == null ? new CpuBudget(Long.MAX_VALUE) : budget;
    }

    /** Announces work of about as much as reading that many characters, and throws if the time is used up. */
    void spend(int characters) {
        work += characters;
        if (work < WORK_PER_READING) {
            return;
        }
        work = 0;
        var now = THREADS.isCurrentThreadCpuTimeSupported() && THREADS.isThreadCpuTimeEnabled()
                ? THREADS.getCurrentThreadCpuTime()
                : System.nanoTime();
        if (!isRunning) {
            isRunning = true;
            startNanos = now;
        } else if ((now - startNanos) / 1_000_000 > millisMax) {
            throw new CostExceededException(
                    "it needs more than " + millisMax + " ms of processor time; see " + SETTING);
        }
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
