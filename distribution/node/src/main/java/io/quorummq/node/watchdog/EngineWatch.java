/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import io.quorummq.control.shard.EngineTerm.Phase;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches one engine from its start until its threads have ended. Its methods run on the watchdog's thread and never block. */
final class EngineWatch {
    /** How long the threads of an engine that hung may take to end. Stopping interrupts them after 10 s. */
    static final int END_TICKS_MAX = 20;

    private static final Logger LOG = LoggerFactory.getLogger(EngineWatch.class);

    private final WatchedEngine engine;
    private final Executor threads;
    private final AtomicLong probeSteps = new AtomicLong();
    private volatile String probed = "a thread for the probe";
    private CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> abdication = CompletableFuture.completedFuture(null);
    private @Nullable Wait wait;
    private @Nullable HangDetector detector;
    private volatile boolean hasHung;
    private volatile int ticksSinceHang;

    /** Identifies what the engine is waiting for. The engine has made progress when this changes. */
    private record Wait(Phase phase, long probeStep) {}

    EngineWatch(WatchedEngine engine, Executor threads) {
        this.engine = engine;
        this.threads = threads;
    }

    /** Returns the finding on the tick at which the engine turns out to hang. */
    Optional<String> tick(Supplier<Activity> activity) {
        if (hasHung) {
            ticksSinceHang = Math.min(END_TICKS_MAX, ticksSinceHang + 1);
            // The node can be elected again, although it cannot start another engine.
            abdicate();
            return Optional.empty();
        }
        var phase = engine.phase();
        if (phase == Phase.SERVING && probe.isDone()) {
            probeSteps.incrementAndGet();
            probe = CompletableFuture.runAsync(this::probe, threads);
            detector = null;
            return Optional.empty();
        }
        var now = new Wait(phase, phase == Phase.SERVING ? probeSteps.get() : 0);
        if (detector == null || !now.equals(wait)) {
            wait = now;
            detector = new HangDetector(phase, engine.logProgress());
            return Optional.empty();
        }
        return detector.tick(engine.logProgress(), activity)
                .map(evidence ->
                        "the broker of shard " + engine.shard() + " is stuck " + where(phase) + ", and " + evidence);
    }

    private void probe() {
        try {
            engine.probe(next -> {
                probed = next;
                probeSteps.incrementAndGet();
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("Failed to probe the broker of shard {}, which is probably stopping", engine.shard(), e);
        }
    }

    private String where(Phase phase) {
        return switch (phase) {
            case STARTING -> "while starting";
            case SERVING -> "at " + probed;
            case STOPPING, RELEASED -> "while stopping";
        };
    }

    /** Gives up the shard of an engine that hangs. */
    void giveUp() {
        hasHung = true;
        abdicate();
    }

    /** Transfers the leadership before the process ends: gracefully, unless the engine is not responding. */
    void handOver() {
        if (engine.phase() == Phase.RELEASED) {
            return;
        }
        var retirement = CompletableFuture.completedFuture(engine).thenComposeAsync(WatchedEngine::retire, threads);
        if (hasHung || detector != null) {
            giveUp();
        } else {
            abdication = retirement;
        }
    }

    /** Returns whether the last attempt to give up the shard is over. */
    boolean isHandedOver() {
        return abdication.isDone();
    }

    /** Gives up the shard at once, in place of a graceful transfer that takes too long. */
    void forceHandOver() {
        if (!hasHung && !abdication.isDone()) {
            abdication = CompletableFuture.completedFuture(null);
            giveUp();
        }
    }

    private void abdicate() {
        if (engine.phase() != Phase.RELEASED && abdication.isDone()) {
            abdication = CompletableFuture.runAsync(() -> engine.abdicate("the watchdog found a hang"), threads);
            BackgroundTasks.logFailure(abdication, "giving up shard " + engine.shard());
        }
    }

    boolean hasHung() {
        return hasHung;
    }

    boolean cannotEnd() {
        return ticksSinceHang >= END_TICKS_MAX;
    }

    /** Returns whether nothing is left of the engine. After a hang, a probe that is still blocked shows that a thread is. */
    boolean hasEnded() {
        return engine.hasEnded() && (!hasHung || probe.isDone());
    }
}
