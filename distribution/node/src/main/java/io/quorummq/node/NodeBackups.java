/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.backup.BackupHandler;
import io.quorummq.control.backup.BackupProgress;
import io.quorummq.control.protocol.ScheduledBackupStatus;
import io.quorummq.control.recovery.LogShipper;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.node.backup.BackupPeers;
import io.quorummq.node.backup.BackupPlugin;
import io.quorummq.node.backup.BackupScheduler;
import io.quorummq.node.backup.BackupSettings;
import io.quorummq.node.backup.BackupWriter;
import io.quorummq.node.backup.LogArchiver;
import io.quorummq.replication.backup.WriteGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the scheduled backups and the log archive, and runs the scheduler on its own thread. */
final class NodeBackups implements BackupWriter, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBackups.class);
    private static final Duration CHECK_PERIOD_MAX = Duration.ofSeconds(10);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final NodeResources node;
    private final ClusterMetadata metadata;
    private final ClientRouter router;
    private final BackupSettings settings;
    private final BackupProgress progress;
    private final BackupHandler handler;
    private final Optional<BackupScheduler> scheduler;
    private final Optional<LogArchiver> archiver;
    private final ScheduledExecutorService timer = Threads.timer("backup-scheduler");

    NodeBackups(
            NodeResources node,
            ClusterMetadata metadata,
            Shards shards,
            ClientRouter router,
            BackupHandler handler,
            BackupProgress progress,
            LogShipper shipper) {
        this.node = node;
        this.metadata = metadata;
        this.router = router;
        this.handler = handler;
        this.progress = progress;
        var self = node.cluster().self();
        var cluster = node.cluster().clusterId();
        settings = BackupSettings.of(node.configuration().pluginSettings(new BackupPlugin()));

        var peers = new BackupPeers(self, shards.metadata()::members, node.peers());
        scheduler = settings.directory().isPresent()
                ? Optional.of(new BackupScheduler(self, cluster, settings, this, peers::ask, node.wall()))
                : Optional.empty();
        archiver = settings.archives()
                ? Optional.of(new LogArchiver(
                        self, cluster, settings, this, shipper.sourceFor("the archive of " + self), node.wall()))
                : Optional.empty();
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(BackupPeers.STATUS, (request, context) -> status()));
    }

    private ScheduledBackupStatus status() {
        return scheduler.map(BackupScheduler::status).orElse(ScheduledBackupStatus.NONE);
    }

    @Override
    public void start() {
        var interval = settings.schedule().interval();
        var period = interval.compareTo(CHECK_PERIOD_MAX) < 0 ? interval : CHECK_PERIOD_MAX;
        scheduler.ifPresent(enabled -> {
            BackgroundTasks.after(timer, Duration.ZERO, enabled::check);
            BackgroundTasks.every(timer, period, enabled::check);
        });
        archiver.ifPresent(LogArchiver::start);
    }

    @Override
    public boolean isReady() {
        return router.isReady()
                && !progress.isRunning()
                && metadata.layout().current().runningSplit().isEmpty();
    }

    /** Compares sizes, because two mount points of one file system, as in a container, have nothing else in common. */
    @Override
    public long reservedBytes(Path directory) {
        var dataDiskBytes = node.home().data().toFile().getTotalSpace();
        return directory.toFile().getTotalSpace() == dataDiskBytes
                ? node.configuration().requiredFreeBytes(dataDiskBytes)
                : 0;
    }

    @Override
    public void write(Path directory, WriteGuard guard) throws IOException, InterruptedException {
        handler.writeNow(directory, guard);
    }

    @Override
    public List<String> warnings() {
        return Stream.of(progress.problem().or(this::scheduleProblem), archiver.flatMap(LogArchiver::problem))
                .flatMap(Optional::stream)
                .map(problem -> node.self() + ": " + problem)
                .toList();
    }

    private Optional<String> scheduleProblem() {
        return scheduler.flatMap(BackupScheduler::problem);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.backup.age.seconds", this::ageSeconds)
                .description("Time since the start of the cluster's newest verified scheduled backup; NaN if there is"
                        + " none or this node has no backup directory")
                .register(registry);
        var intervalSeconds =
                scheduler.isPresent() ? settings.schedule().interval().toSeconds() : 0;
        Gauge.builder("quorummq.backup.interval.seconds", () -> intervalSeconds)
                .description("Time between scheduled backups; 0 if this node has no backup directory")
                .register(registry);
        Gauge.builder("quorummq.backup.failed", () -> scheduleProblem().isPresent() ? 1 : 0)
                .description("1 if this node cannot read its backup directory, or failed to write its last scheduled"
                        + " backup or to delete an old one, otherwise 0")
                .register(registry);
        Gauge.builder(
                        "quorummq.archive.lag.seconds",
                        () -> archiver.map(enabled -> enabled.lag().toMillis() / 1e3)
                                .orElse(Double.NaN))
                .description(
                        "Age of the oldest confirmed write that this node's log archive may lack; NaN without an archive")
                .register(registry);
    }

    private double ageSeconds() {
        return age().map(age -> age.toMillis() / 1e3).orElse(Double.NaN);
    }

    /** Works like {@link BackupScheduler#age}, and is empty if this node has no backup directory. */
    Optional<Duration> age() {
        return scheduler.flatMap(BackupScheduler::age);
    }

    /** Cancels a scheduled backup and waits for its cleanup.  */
    @Override
    public void close() {
        scheduler.ifPresent(BackupScheduler::stop);
        archiver.ifPresent(LogArchiver::close);
        timer.shutdown();
        if (status().state() != ScheduledBackupStatus.State.WRITING) {
            return;
        }
        try {
            if (!timer.awaitTermination(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("Timed out waiting for the scheduled backup to stop; the next start deletes its files");
                timer.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
