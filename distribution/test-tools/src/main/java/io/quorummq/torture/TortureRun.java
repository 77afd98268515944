/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.ClusterBalance;
import io.quorummq.localcluster.ClusterFailure;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.PlacementSnapshot;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultFailure;
import io.quorummq.torture.load.LoadFailure;
import io.quorummq.torture.load.OutageTracker;
import io.quorummq.torture.load.TortureLoad;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * One run of the fault-injection test. It creates a cluster, puts it under load, injects one
 * fault after another, drains the queues, and checks the history that the clients recorded.
 */
public final class TortureRun {
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);

    private static final Duration DISK_BACK_MAX = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(1);
    /**
     * A short checkpoint interval, because each checkpoint reclaims disk space and purges the Raft log, which forces a
     * lagging follower into a snapshot transfer.
     */
    static final String CHECKPOINT_SECONDS = "5";

    /**
     * Disables the optimizing JIT compiler, which short-lived nodes gain little from and which would use most of the
     * machine's CPU.
     */
    static final String SHORT_LIVED = " -XX:TieredStopAtLevel=1";

    /** Without the optimizing compiler, one warm-up is enough to load and compile the code that a failover needs. */
    private static final int REHEARSALS = 1;

    /** The time allowed for all clients to connect. */
    private static final Duration BEGINNING = Duration.ofSeconds(2);

    private static final Duration WARM_UP = Duration.ofSeconds(5);

    /** Longer than most restarts take, so that only some faults cause replicas to be rebuilt. */
    private static final Duration HEALING_DELAY = Duration.ofSeconds(30);

    private final TortureSettings settings;
    private final PrintWriter out;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final SecureRandom secrets;
    private final FaultStatistics strikes = new FaultStatistics();
    private final ConnectionStatistics connections = new ConnectionStatistics();
    private final long begun;

    /**
     * Creates a run.
     *
     * @param secrets the randomness for values that must not depend on the seed, such as credentials, ports and
     *     subnets
     */
    TortureRun(
            TortureSettings settings,
            PrintWriter out,
            LongSupplier nanoTime,
            InstantSource clock,
            SecureRandom secrets) {
        this.settings = settings;
        this.out = out;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.secrets = secrets;
        this.begun = nanoTime.getAsLong();
    }

    /**
     * Runs the test and returns whether all guarantees held. If not, the findings are printed and the nodes' logs are
     * kept.
     */
    boolean run() throws Exception {
        print("seed %d, faults: %s".formatted(settings.seed(), names()));
        try (var cluster = LocalCluster.create(clusterSettings(), secrets, nanoTime)) {
            var isSound = false;
            try {
                configure(cluster);
                cluster.startAll();
                cluster.awaitStarted(RECOVERY_MAX);
                cluster.placement().awaitSettledIfPartial();
                spreadLeaders(cluster);
                isSound = (settings.hasOnlyApplications() ? tortureApplications(cluster) : torture(cluster))
                        && cluster.fatalErrors().isEmpty();
            } finally {
                if (!isSound) {
                    cluster.fatalErrors().forEach(error -> print("FAILED: " + error));
                    var logs = settings.directory()
                            .resolveSibling(settings.directory().getFileName() + "-logs");
                    cluster.keepLogs(logs);
                    print("the nodes' logs are kept in " + logs);
                }
            }
            return isSound;
        }
    }

    private ClusterSettings clusterSettings() {
        return ClusterSettings.plain(InstallationDirectory.ofThisProcess(), settings.directory())
                .withNodes(settings.nodes())
                .withSpareNodes(
                        settings.faults().stream().mapToInt(Fault::addedNodes).sum())
                .withShards(settings.shards())
                .withNeeds(needs())
                .withDisksOf(settings.diskMegabytes())
                .withJavaOptions("-Xmx" + settings.heap() + (settings.usesOptimizingCompiler() ? "" : SHORT_LIVED))
                .withProperties(Map.of(
                        "quorummq.raft.election.timeout.millis",
                        Integer.toString(settings.electionTimeoutMillis()),
                        "quorummq.raft.checkpoint.interval.seconds",
                        CHECKPOINT_SECONDS,
                        "quorummq.push.allowed.networks",
                        LocalCluster.NETWORKS));
    }

    private Set<FaultPrerequisite> needs() {
        var needs = EnumSet.noneOf(FaultPrerequisite.class);
        settings.faults().forEach(fault -> needs.addAll(fault.prerequisites()));
        return needs;
    }

    private void configure(LocalCluster cluster) throws IOException {
        cluster.setWarmUps(REHEARSALS);
        // An unplanned transfer would hit a shard that a fault expects to be undisturbed.
        cluster.disableLeaderBalancing();
        cluster.disableAutomaticSplits();
        cluster.allowPlaintextRest();
        if (settings.nodes() + cluster.settings().spareNodes() > PlacementSnapshot.REPLICAS) {
            cluster.setHealingDelay(HEALING_DELAY);
            cluster.disableCopyDiskLimit();
        }
        for (var fault : settings.faults()) {
            fault.prepare(cluster);
        }
    }

    private String names() {
        return settings.faults().stream().map(fault -> fault.name()).collect(Collectors.joining(" "));
    }

    private void spreadLeaders(LocalCluster cluster) throws Exception {
        if (settings.shards() == 1) {
            print(cluster.awaitLeader(RECOVERY_MAX).label() + " is the leader");
        } else {
            cluster.shards().spreadLeaders();
            print("the nodes are the leaders of " + settings.shards() + " shards in turn");
        }
    }

    private boolean tortureApplications(LocalCluster cluster) throws Exception {
        try (var workloads = new Workloads(cluster, settings, nanoTime, clock, this::print)) {
            var context = new ClusterUnderTest(cluster, workloads, settings, this::print, nanoTime);
            workloads.start();
            var isWhole = injectFaults(context, workloads);
            print(connections.toString());
            // The findings of the earlier faults are reported even if the last one failed.
            return workloads.applications().finish(out) && isWhole && isBalanced(cluster) && areReplicasEqual(cluster);
        }
    }

    private boolean torture(LocalCluster cluster) throws Exception {
        var workloads = new Workloads(cluster, settings, nanoTime, clock, this::print);
        var context = new ClusterUnderTest(cluster, workloads, settings, this::print, nanoTime);
        ResourceBaseline baseline;
        boolean isWhole;
        var areValid = true;
        try (workloads) {
            workloads.createForAllShards();
            if (settings.spread()) {
                createSpreadTenant(context, workloads);
            }
            baseline = baseline(cluster, workloads);
            start(workloads);
            isWhole = injectFaults(context, workloads);
            strikes.print(
                    out,
                    OutageTracker.rowsOf(
                            workloads.loads().stream().map(TortureLoad::outages).toList()));
            context.nodeOutages().print(out);
            print(connections.toString());
            settings.faults().forEach(fault -> fault.summary().ifPresent(line -> print(fault.name() + ": " + line)));
            if (isWhole) {
                print("draining");
                areValid &= workloads.applications().finish(out);
                awaitForwarded(context, workloads);
                workloads.inParallel(TenantWorkload::drain);
                areValid &= isBalanced(cluster);
                restart(cluster, workloads);
                awaitForwarded(context, workloads);
                areValid &= isBalanced(cluster);
                workloads
                        .spreadTenant()
                        .ifPresent(tenant -> print(tenant.forwarding().summary()));
            }
        }

        for (var workload : workloads.all()) {
            areValid &= workload.check(isWhole);
        }
        return isWhole
                && areReplicasEqual(cluster)
                && returnsToBaseline(cluster, baseline)
                && areValid
                && !context.hasLimitViolation();
    }

    private void createSpreadTenant(ClusterUnderTest context, Workloads workloads) throws Exception {
        var tenant = workloads.createSpread();
        context.awaitHealthy();
        context.cluster().shards().spreadLeaders();
        tenant.forwarding().start(context);
        print("tenant " + tenant.name() + " is on the shards " + tenant.shards());
    }

    /** In a run with a spread tenant, stops all producers and waits until the outboxes are empty. */
    private static void awaitForwarded(ClusterUnderTest context, Workloads workloads) throws Exception {
        var spread = workloads.spreadTenant();
        if (spread.isPresent()) {
            spread.get().forwarding().close();
            workloads.inParallel(TenantWorkload::stopSending);
            spread.get().awaitEmptyOutboxes(context);
            spread.get().forwarding().verify(context);
        }
    }

    /**
     * Measures the baseline after a short period of load, because a node that has not served any client has not even
     * loaded its classes.
     */
    private ResourceBaseline baseline(LocalCluster cluster, Workloads workloads) throws Exception {
        workloads.inParallel(workload -> workload.warmUp(WARM_UP));
        var baseline = ResourceBaseline.of(cluster.nodes());
        print("baseline with empty queues: " + baseline);
        return baseline;
    }

    private void start(Workloads workloads) throws Exception {
        workloads.start();
        Poller.SYSTEM.sleep(BEGINNING);
        var before = workloads.sum(TortureLoad::messages);
        Poller.SYSTEM.sleep(WARM_UP);
        print("%d messages per second are acknowledged"
                .formatted((workloads.sum(TortureLoad::messages) - before) / WARM_UP.toSeconds()));
    }

    /**
     * Kills and restarts all nodes, then drains again. This redelivers messages that were deleted only in memory, and
     * delivers those that were waiting for the failing push endpoint.
     */
    private void restart(LocalCluster cluster, Workloads workloads) throws Exception {
        print("drained; killing and restarting all nodes");
        workloads.all().forEach(workload -> workload.history().faultStarted());
        cluster.killAll();
        cluster.startAll();
        cluster.awaitStarted(RECOVERY_MAX);
        cluster.placement().awaitSettledIfPartial();
        workloads.all().forEach(workload -> workload.history().faultEnded());
        workloads.inParallel(TenantWorkload::drainAgain);
    }

    /** Injects the faults and returns whether the cluster recovered from each of them. */
    private boolean injectFaults(ClusterUnderTest context, Workloads workloads) throws Exception {
        workloads.applications().awaitWorking();
        var nemesis = new FaultScheduler(settings.faults(), settings.pairs(), new Random(settings.seed()));
        for (var rounds = 0; isTimeLeft(rounds); rounds += nemesis.isRoundOver() ? 1 : 0) {
            var fault = nemesis.next();
            connections.sample(context.cluster().nodes());
            print(fault.name());
            try {
                strikes.add(fault.name(), context.inject(fault));
                if (!context.cluster().fatalErrors().isEmpty()) {
                    throw new FaultFailure("a node ran out of memory or hung");
                }
            } catch (FaultFailure | ClusterFailure | LoadFailure e) {
                print("FAILED: " + fault.name() + ": " + e.getMessage());
                context.cluster().nodes().stream()
                        .filter(node -> !node.isAlive())
                        .forEach(ended -> print(ended.recentOutput()));
                return false;
            }
        }
        return true;
    }

    private boolean isTimeLeft(int rounds) {
        return settings.time().isZero()
                ? rounds < settings.rounds()
                : nanoTime.getAsLong() - begun < settings.time().toNanos();
    }

    private boolean isBalanced(LocalCluster cluster) throws Exception {
        var violations = new ClusterBalance(cluster).violations();
        print(
                violations.isEmpty()
                        ? "the balances of all queues add up"
                        : "FAILED: messages are unaccounted for: " + violations);
        return violations.isEmpty();
    }

    private boolean areReplicasEqual(LocalCluster cluster) throws Exception {
        var outcome = cluster.command(cluster.awaitLeader(RECOVERY_MAX), "cluster", "verify", "--json");
        if (!outcome.isSuccess()) {
            print("FAILED: the replicas differ: " + outcome.out() + outcome.err());
            return false;
        }
        var verified =
                JsonCodec.parse(outcome.out(), VerifyReport.class).shards().size();
        var isComplete = verified == cluster.shardCount();
        print(
                isComplete
                        ? "all replicas are equal"
                        : "FAILED: %d of %d shards were verified".formatted(verified, cluster.shardCount()));
        return isComplete;
    }

    private boolean returnsToBaseline(LocalCluster cluster, ResourceBaseline measured) throws Exception {
        var baseline = cluster.placement().isPartial()
                ? measured.highestFor(
                        cluster.nodes().stream().map(LocalNode::label).toList())
                : measured;
        var now = Poller.SYSTEM.poll(
                DISK_BACK_MAX,
                POLL,
                () -> ResourceBaseline.of(cluster.nodes()),
                used -> baseline.excess(used, cluster.shardCount()).isEmpty());
        var excess = baseline.excess(now, cluster.shardCount());
        print("drained: " + now);
        excess.forEach(what -> print("FAILED: " + what));
        return excess.isEmpty();
    }

    private void print(String what) {
        out.printf(
                "%6.1f s  %s%n", Duration.ofNanos(nanoTime.getAsLong() - begun).toMillis() / 1000.0, what);
        out.flush();
    }
}
