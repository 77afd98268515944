/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node give up a shard whose engine hangs, and ends the process if threads are stuck for good. Its own thread takes
 * no lock of the engine, and leaves logging, files and Raft to other threads, because those may hang too.
 */
public final class Watchdog implements NodeService {
    /** The exit code of a node whose threads are stuck. Its supervisor should restart it. */
    public static final int EXIT_CODE = 74;

    /** Begins the log line about each hang. */
    public static final String FINDING = "The watchdog found a hang";

    /** How long the other shards may take to drain their clients before the process ends. */
    static final int HAND_OVER_TICKS_MAX = 10;

    static final int EXIT_TICKS_MAX = HAND_OVER_TICKS_MAX + 5;
    static final int DEADLOCK_CHECK_TICKS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final String TASK_THREAD = "watchdog-task";

    private final String self;
    private final HangReports reports;
    private final JvmThreads jvm;
    private final Executor threads;
    private final Optional<Runnable> exit;
    private final ScheduledExecutorService timer = Threads.timer("watchdog");
    private final List<EngineWatch> engines = new CopyOnWriteArrayList<>();
    private CompletableFuture<Void> reporting = CompletableFuture.completedFuture(null);
    private @Nullable Activity activity;
    private long ticks;
    private int exitTicks;
    private volatile boolean isExiting;

    /**
     * Creates the watchdog of a node.
     *
     * @param isEmbedded whether the process belongs to an application, so that neither its end nor its deadlocks are the
     *     node's business
     */
    public Watchdog(String self, Path logDirectory, InstantSource wall, boolean isEmbedded) {
        this(
                self,
                new HangReports(logDirectory, wall),
                new ThreadSampler(thread -> !thread.getThreadName().equals(TASK_THREAD)),
                Threads.exitingWhenIdle((ThreadPoolExecutor) Threads.cached(TASK_THREAD), TICK.multipliedBy(5)),
                // Shutdown hooks would wait for the threads that are stuck.
                isEmbedded
                        ? Optional.empty()
                        : Optional.of(() -> Runtime.getRuntime().halt(EXIT_CODE)));
    }

    Watchdog(String self, HangReports reports, JvmThreads jvm, Executor threads, Optional<Runnable> exit) {
        this.self = self;
        this.reports = reports;
        this.jvm = jvm;
        this.threads = threads;
        this.exit = exit;
    }

    @Override
    public void attach(Shard shard) {
        shard.leaderBroker().observeTerms(term -> watch(new WatchedEngine.OfShard(shard, term)));
    }

    void watch(WatchedEngine engine) {
        engines.add(new EngineWatch(engine, threads));
    }

    @Override
    public void start() {
        reports.refresh();
        BackgroundTasks.every(timer, TICK, this::tick);
    }

    void tick() {
        if (isExiting) {
            continueExit();
            return;
        }
        engines.removeIf(EngineWatch::hasEnded);
        activity = null;
        for (var engine : engines) {
            engine.tick(this::activity).ifPresent(finding -> {
                report(finding, "This node gives up the shard.");
                engine.giveUp();
            });
        }
        if (exit.isPresent() && (!isAlive() || findDeadlock())) {
            isExiting = true;
            inOrder(() -> LOG.error(
                    "Threads of this node are stuck and cannot end. It transfers its leaderships and exits with code {}.",
                    EXIT_CODE));
            engines.forEach(EngineWatch::handOver);
        }
    }

    /** Takes at most one sample per tick, and none while every engine responds. */
    private Activity activity() {
        if (activity == null) {
            activity = jvm.sample();
        }
        return activity;
    }

    private boolean findDeadlock() {
        var deadlocked = ++ticks % DEADLOCK_CHECK_TICKS == 0 ? jvm.deadlockedThreads() : List.<String>of();
        if (!deadlocked.isEmpty() && isHealthy()) {
            report("a deadlock blocks the threads " + String.join(", ", deadlocked), "Only a restart can end them.");
        }
        return !deadlocked.isEmpty();
    }

    private void report(String finding, String consequence) {
        var dump = jvm.dump();
        inOrder(() -> LOG.error("{}: {}. {}", FINDING, finding, consequence));
        inOrder(() -> reports.write(FINDING + ": " + finding, dump));
    }

    private void inOrder(Runnable output) {
        reporting = reporting.exceptionally(failure -> null).thenRunAsync(output, threads);
    }

    private void continueExit() {
        if (++exitTicks == HAND_OVER_TICKS_MAX) {
            engines.forEach(EngineWatch::forceHandOver);
        }
        if (exitTicks >= EXIT_TICKS_MAX
                || (reporting.isDone() && engines.stream().allMatch(EngineWatch::isHandedOver))) {
            exit.orElseThrow().run();
        }
    }

    /** Returns false from when a hang is found until the threads of that engine have ended. */
    public boolean isHealthy() {
        return !isExiting && engines.stream().noneMatch(EngineWatch::hasHung);
    }

    /** Returns false if only a restart of the process can end its stuck threads. */
    public boolean isAlive() {
        return !isExiting && engines.stream().noneMatch(EngineWatch::cannotEnd);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("list the thread dumps", reports::refresh));
    }

    @Override
    public List<String> warnings() {
        var recent = reports.recent();
        return recent.isEmpty()
                ? List.of()
                : List.of("node %s hung %s in the last %d hours; the newest thread dump is %s"
                        .formatted(
                                self,
                                recent.size() == 1 ? "once" : recent.size() + " times",
                                HangReports.RECENT.toHours(),
                                recent.get(0)));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.watchdog.recent.hangs", () -> reports.recent().size())
                .description("Hangs that this node's watchdog found in the last 24 hours, across restarts, up to 10")
                .register(registry);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
