/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.consensus.HaltHandler;
import io.quorummq.replication.disk.DiskGuard;
import io.quorummq.replication.disk.LowDiskActions;
import io.quorummq.replication.disk.ReserveFile;
import io.quorummq.replication.peer.StandalonePort;
import io.quorummq.replication.ratis.CloseTimeoutException;
import io.quorummq.replication.snapshot.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free space on this node's disk. It checks more often as space runs low, because a disk can fill up very
 * quickly. A write that fails because the disk is full suspends the node's participation in the cluster, just as a
 * nearly full disk does; any other write failure terminates the process.
 */
public final class DiskSpaceMonitor implements DiskGuard.Actions, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 1000;
    /** An upper limit on the write rate of any disk. */
    private static final long BYTES_PER_MILLI_MAX = 8L << 20;

    private static final String NO_SPACE = "No space left on device";

    private final Shards shards;
    private final ExpendableLogs logs;
    private final BrokerConfiguration configuration;
    private final HaltHandler process;
    private final LongSupplier freeBytes;
    private final LongSupplier sizeBytes;
    private final long minFreeBytes;
    private final ReserveFile reserve;
    private final DiskGuard guard;
    private final ScheduledExecutorService timer = Threads.timer("disk-watch");
    private volatile Optional<String> trouble = Optional.empty();
    private volatile boolean isFull;
    private volatile long compactionBytes;

    /** The ports on which closed replicas still report their status, by shard. */
    private final Map<Integer, StandalonePort> standalone = new HashMap<>();

    /**
     * Creates the monitor.
     *
     * @param configuration provides the disk limit; the node stops participating below a quarter of its
     *     {@code min-disk-free}
     */
    public DiskSpaceMonitor(
            Shards shards, Path data, Path logs, BrokerConfiguration configuration, HaltHandler process) {
        this.logs = new ExpendableLogs(logs, data);
        this.shards = shards;
        this.process = process;
        this.configuration = configuration;
        minFreeBytes = configuration.minDiskFreeBytes();
        freeBytes = () -> data.toFile().getUsableSpace();
        sizeBytes = () -> data.toFile().getTotalSpace();
        reserve = new ReserveFile(data.resolve("reserve"));
        guard = new DiskGuard(space(), reserve, this, System::nanoTime);
    }

    /** Makes room if the disk is nearly full, or waits for it. Must be called before the node writes to it. */
    public void beforeStart() {
        try {
            reserve.replaceZeros();
        } catch (IOException e) {
            LOG.warn("Failed to rewrite the disk space reserve of an earlier release; the start continues", e);
        }
        try {
            guard.beforeStart(Poller.SYSTEM.sleeper());
        } catch (IOException e) {
            LOG.warn(
                    "Failed to shrink the disk space reserve although the disk is nearly full; the start continues", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts monitoring. Must be called after shard 0 has been opened. */
    @Override
    public void start() {
        timer.execute(this::check);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.disk.free.bytes", freeBytes::getAsLong)
                .description("Free space on the file system that contains data/")
                .register(registry);
        Gauge.builder("quorummq.disk.size.bytes", sizeBytes::getAsLong)
                .description("Total size of the file system that contains data/")
                .register(registry);
        Gauge.builder(
                        "quorummq.disk.min.free.bytes",
                        () -> configuration.requiredFreeBytes(sizeBytes.getAsLong()) + compactionBytes)
                .description("Free space below which producers are rejected, derived from min-disk-free or"
                        + " max-disk-usage, with the room for compactions")
                .register(registry);
    }

    /** Returns the handler that components must call instead of terminating the process after a failed write. */
    public HaltHandler halt() {
        return interceptDiskFull(process, this::onDiskFull);
    }

    private void check() {
        measureJournals();
        guard.tick();
        if (!timer.isShutdown()) {
            var pause = Duration.ofMillis(pauseMillis(space().spareBytes()));
            BackgroundTasks.after(timer, pause, this::check);
        }
    }

    /**
     * Returns the time until the next check. Within fixed bounds, it is shorter than the time needed to fill the given
     * number of bytes.
     */
    static long pauseMillis(long spareBytes) {
        return Math.clamp(spareBytes / BYTES_PER_MILLI_MAX, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
    }

    public DiskSpace space() {
        return new DiskSpace(freeBytes, minFreeBytes, () -> compactionBytes);
    }

    /** A compaction that finds no room waits for that of another shard, so the largest journal decides. */
    private void measureJournals() {
        compactionBytes = shards.all().stream()
                .flatMap(shard -> shard.openFiles().stream())
                .mapToLong(ReplicatedStorage::compactionBytes)
                .max()
                .orElse(compactionBytes);
    }

    /** Returns a description of the current disk problem, if any. */
    public Optional<String> problem() {
        return trouble;
    }

    /** Returns whether the replicas are closed because the disk is full. */
    public boolean isFull() {
        return isFull;
    }

    /** Returns whether a write to the Raft log or the files failed because the disk is full. */
    private static boolean isDiskFull(@Nullable Throwable failure) {
        for (var cause : CauseChain.of(failure)) {
            var message = cause.getMessage();
            if (cause instanceof IOException && message != null && message.contains(NO_SPACE)) {
                return !isFsync(cause);
            }
        }
        return false;
    }

    /**
     * Returns whether the failure occurred in an fsync. That is fatal regardless of the cause, because the contents of
     * the disk are unknown afterwards.
     */
    private static boolean isFsync(Throwable failure) {
        return Arrays.stream(failure.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().startsWith("force"));
    }

    /**
     * Returns a handler that runs {@code onFull} for a full disk and passes all other failures on to {@code process}.
     */
    static HaltHandler interceptDiskFull(HaltHandler process, Runnable onFull) {
        var errors = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
        return (exitCode, reason, cause) -> {
            if (isDiskFull(cause)) {
                // Rate-limit the log message, because every write in progress fails.
                if (errors.allows()) {
                    LOG.error(
                            "The disk is full: {}. This node does not take part in its cluster until it has made room.",
                            reason);
                }
                onFull.run();
            } else {
                process.halt(exitCode, reason, cause);
            }
        };
    }

    /**
     * Handles a write that failed because the disk is full. During startup nothing needs to be done, because the start
     * itself fails.
     */
    private void onDiskFull() {
        if (shards.metadata().member().isPresent()) {
            timer.execute(guard::full);
        }
    }

    private List<Shard> openedShards() {
        return shards.all().stream().filter(shard -> shard.member().isPresent()).toList();
    }

    /** Runs an action on a replica, unless that has just been deleted. */
    private static void run(Shard shard, ReplicaAction action) throws Exception {
        var member = shard.member();
        if (member.isPresent()) {
            action.run(new LowDiskActions(member.get(), reason -> {}));
        }
    }

    /** A leadership transfer can take seconds, during which the other replicas must not go on filling the disk. */
    private static void inParallel(List<Shard> replicas, ReplicaAction action) throws Exception {
        var threads = Threads.cached("disk-action");
        try {
            var tasks = replicas.stream()
                    .<Callable<Shard>>map(shard -> () -> {
                        run(shard, action);
                        return shard;
                    })
                    .toList();
            for (var finished : threads.invokeAll(tasks)) {
                finished.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    private interface ReplicaAction {
        void run(LowDiskActions replica) throws Exception;
    }

    @Override
    public void rejectSends(String reason) {
        trouble = Optional.of(reason + ": sends are refused");
    }

    @Override
    public void allowSends() {
        trouble = Optional.empty();
    }

    @Override
    public boolean isNeeded() {
        return members().anyMatch(LowDiskActions::isNeeded);
    }

    @Override
    public boolean isIncomplete() {
        return members().anyMatch(LowDiskActions::isIncomplete);
    }

    @Override
    public long logBytes() {
        return members().mapToLong(LowDiskActions::logBytes).sum();
    }

    @Override
    public void refresh() throws Exception {
        for (var shard : openedShards()) {
            run(shard, LowDiskActions::refresh);
        }
    }

    @Override
    public boolean deleteOldestLog() {
        return logs.deleteOldest();
    }

    private Stream<LowDiskActions> members() {
        return shards.all().stream()
                .flatMap(shard -> shard.member().stream())
                .map(member -> new LowDiskActions(member, reason -> {}));
    }

    @Override
    public void close(String reason) throws Exception {
        trouble = Optional.of("closed, " + reason);
        isFull = true;
        var opened = openedShards();
        inParallel(opened, replica -> {
            try {
                replica.close(reason);
            } catch (CloseTimeoutException stuck) {
                process.halt(
                        HaltHandler.LOG_FAILED,
                        "timed out while stopping this node's Raft member: " + stuck.getMessage(),
                        stuck);
            }
        });
        for (var shard : opened) {
            if (!standalone.containsKey(shard.number())) {
                standalone.put(shard.number(), shard.port().listen(shard.address()));
            }
        }
    }

    @Override
    public void open() throws Exception {
        closeStandalonePorts();
        for (var shard : openedShards()) {
            run(shard, LowDiskActions::open);
        }
        isFull = false;
    }

    private void closeStandalonePorts() throws IOException {
        for (var listening : standalone.values()) {
            listening.close();
        }
        standalone.clear();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            if (!timer.awaitTermination(10, TimeUnit.SECONDS)) {
                LOG.warn("Timed out waiting for the disk monitor to stop; the node's shutdown continues");
            }
            closeStandalonePorts();
        } catch (IOException e) {
            LOG.warn("Failed to close the peer port cleanly; the node's shutdown continues", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
