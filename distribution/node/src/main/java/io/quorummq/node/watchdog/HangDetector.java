/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import io.quorummq.control.shard.EngineTerm.Phase;
import io.quorummq.replication.leadership.LogWriter;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether one wait of an engine is a hang. It counts the watchdog's ticks and reads no clock, so a pause of the
 * whole process counts as one tick. Not thread-safe.
 */
final class HangDetector {
    /** The limit for an engine that neither works nor writes. */
    static final int SILENT_TICKS_MAX = 30;

    /** The limit for an engine that still writes. Short tasks may be working off what the wait is for. */
    static final int IDLE_TICKS_MAX = 120;

    /** The limit for a thread that works without a result, as in an endless loop. */
    static final int FRUITLESS_TICKS_MAX = 300;

    private final Phase phase;
    private LogWriter.Progress counted;
    private int silentTicks;
    private int idleTicks;
    private int fruitlessTicks;

    HangDetector(Phase phase, LogWriter.Progress log) {
        this.phase = phase;
        this.counted = log;
    }

    /**
     * Counts a tick during which the wait went on, and returns the evidence if it is a hang. A tick counts only when the
     * log has committed everything that it held at the last counted one, so no wait for the log can span two of them.
     */
    Optional<String> tick(LogWriter.Progress log, Supplier<Activity> threads) {
        var activity = threads.get();
        if (log.committed() < Math.min(counted.accepted(), log.accepted())) {
            return Optional.empty();
        }
        var hasWritten = log.committed() > counted.committed();
        counted = log;
        silentTicks = count(silentTicks, activity == Activity.IDLE && !hasWritten);
        idleTicks = count(idleTicks, activity == Activity.IDLE);
        fruitlessTicks = hasWritten || activity == Activity.ADVANCING ? 0 : fruitlessTicks + 1;
        // No client waits for a released engine, and Artemis' own timeouts can add up while it stops.
        if (silentTicks >= SILENT_TICKS_MAX && phase != Phase.RELEASED) {
            return Optional.of("nothing ran or was written for " + SILENT_TICKS_MAX + " s");
        }
        if (idleTicks >= IDLE_TICKS_MAX) {
            return Optional.of("no thread worked on it for " + IDLE_TICKS_MAX + " s");
        }
        // Loading many queues can take long without touching a file, and would take as long on every other node.
        if (fruitlessTicks >= FRUITLESS_TICKS_MAX && phase != Phase.STARTING) {
            return Optional.of("nothing was read or written for " + FRUITLESS_TICKS_MAX + " s");
        }
        return Optional.empty();
    }

    /** Counts down instead of starting over, because a sample can miss a busy thread or catch an unrelated one. */
    private static int count(int ticks, boolean isSuspect) {
        return isSuspect ? ticks + 1 : Math.max(0, ticks - 1);
    }
}
