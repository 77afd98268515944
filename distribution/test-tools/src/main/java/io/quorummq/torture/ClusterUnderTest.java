/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultContext;
import io.quorummq.torture.fault.FaultFailure;
import io.quorummq.torture.fault.NodeOutages;
import io.quorummq.torture.fault.SpreadTarget;
import io.quorummq.torture.fault.TemporaryClients;
import io.quorummq.torture.load.TortureLoad;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The cluster under load into which the fault-injection test injects its faults. */
final class ClusterUnderTest implements FaultContext {
    private static final Duration POLL = Duration.ofMillis(50);

    private final LocalCluster cluster;
    private final Workloads workloads;
    private final RandomGenerator random;
    private final boolean allowsLongOutages;
    private final boolean measuresNodeOutages;
    private final NodeOutages nodeOutages = new NodeOutages();
    private final Consumer<String> notes;
    private final LongSupplier nanoTime;
    private final Poller poller = Poller.SYSTEM;
    private volatile String fault = "";
    private volatile boolean isSimpleFailover;
    private volatile int shard;
    private volatile long brokenAt;
    private volatile boolean hasMissed;

    ClusterUnderTest(
            LocalCluster cluster,
            Workloads workloads,
            TortureSettings settings,
            Consumer<String> notes,
            LongSupplier nanoTime) {
        this.cluster = cluster;
        this.workloads = workloads;
        this.random = new Random(settings.seed());
        this.allowsLongOutages = settings.allowsLongOutages();
        this.measuresNodeOutages = settings.measuresNodeOutages();
        this.brokenAt = nanoTime.getAsLong();
        this.notes = notes;
        this.nanoTime = nanoTime;
    }

    /**
     * Waits until the cluster is available, injects the fault, and returns the number of sends acknowledged in the
     * meantime.
     */
    long inject(Fault next) throws Exception {
        awaitService();
        fault = next.name();
        isSimpleFailover = next.isSimpleFailover();
        shard = 0;
        if (cluster.shardCount() > 1 && next.targetsAnyShard()) {
            var targets = next.targetShards(this);
            shard = targets.get(random.nextInt(targets.size()));
            note("shard " + shard);
        }
        var before = workloads.sum(TortureLoad::acknowledged);
        if (measuresNodeOutages) {
            nodeOutages.measure(next, this);
        } else {
            next.inject(this);
        }
        awaitHealthy();
        // Requests that were served before the fault was fully repaired do not prove recovery.
        brokenAt = nanoTime.getAsLong();
        awaitService();
        workloads.applications().endFault(next, brokenAt);
        workloads.loads().forEach(TortureLoad::faultEnded);
        workloads.loads().forEach(TortureLoad::requireNoDeaths);
        var acknowledged = workloads.sum(TortureLoad::acknowledged) - before;
        var spread = spreadTenant();
        if (spread.isPresent()) {
            spread.get().forwarding().verify(this);
        }
        return acknowledged;
    }

    @Override
    public LocalCluster cluster() {
        return cluster;
    }

    @Override
    public int shard() {
        return shard;
    }

    @Override
    public Credential loginOn(int number) {
        return spreadTenant()
                .flatMap(tenant -> tenant.neighborOn(number))
                .orElseGet(() -> workloads.on(number).get(0).login());
    }

    @Override
    public Optional<SpreadTarget> spreadTenant() {
        return workloads.spreadTenant();
    }

    @Override
    public Credential startTenant() throws Exception {
        var workload = workloads.create(shard);
        workload.start();
        return workload.login();
    }

    @Override
    public void tenantSettled(int number) throws InterruptedException {
        workloads.settleNewest(number);
    }

    @Override
    public List<Integer> loadedShards() {
        return workloads.sending().stream()
                .flatMap(workload -> workloads.shardsOf(workload).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private TortureLoad targetLoad() {
        return workloads.on(shard).get(0).load();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void markPlannedStop(IntPredicate changesLeader) throws InterruptedException {
        workloads.applications().endPlannedStop();
        markDisruption();
        if (isSimpleFailover) {
            workloads.applications().beginPlannedStop(changesLeader.test(0));
        }
        brokenAt = nanoTime.getAsLong();
    }

    @Override
    public void markDisruption() {
        workloads.applications().beginDisruption(fault);
        workloads.all().stream()
                .filter(workload -> !workload.isSending())
                .forEach(workload -> workload.history().faultStarted());
        for (var workload : workloads.sending()) {
            var isTargeted = workloads.shardsOf(workload).contains(shard);
            workload.load().faultStarted(isTargeted ? fault : fault + FaultStatistics.OTHER_SHARDS);
        }
        brokenAt = nanoTime.getAsLong();
    }

    @Override
    public void awaitService(Duration max) throws InterruptedException {
        awaitRecovery(max, this::outageAfter);
        workloads.loads().forEach(TortureLoad::served);
    }

    /** Waits until all tenants are served, and describes the outage if that takes longer than the given time. */
    private Optional<String> outageAfter(Duration max) throws InterruptedException {
        if (workloads.all().isEmpty()) {
            return Optional.of(workloads.applications().awaitProducers(brokenAt, max))
                    .filter(stalled -> !stalled.isEmpty())
                    .map(stalled -> "no service for " + stalled + " within " + max.toSeconds() + " s");
        }
        var end = nanoTime.getAsLong() + max.toNanos();
        for (var workload : workloads.sending()) {
            var load = workload.load();
            while (!load.everyProtocolServedSince(brokenAt)) {
                if (nanoTime.getAsLong() - end > 0) {
                    var where = cluster.shardCount() == 1
                            ? ""
                            : " of tenant " + workload.login().tenant() + " on shard " + workload.shard();
                    return Optional.of("the cluster did not recover from the fault: no service for "
                            + load.notServedSince(brokenAt) + where + " within " + max.toSeconds()
                            + " s; last failures: " + load.lastFailures());
                }
                pause(POLL);
            }
        }
        return Optional.empty();
    }

    @Override
    public List<String> queues() {
        return targetLoad().queues();
    }

    @Override
    public long acknowledged() {
        return targetLoad().acknowledged();
    }

    @Override
    public long closedConnections() {
        return workloads.sum(TortureLoad::closedConnections);
    }

    @Override
    public List<String> lastClosedConnections() {
        return workloads.loads().stream()
                .flatMap(load -> load.lastClosedConnection().stream())
                .toList();
    }

    @Override
    public Duration longestWait() {
        return workloads.sending().stream()
                .map(workload -> workload.load().outages().longestWait())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Override
    public void sendAtMost(double perSecond) {
        workloads.applications().load().pause();
        workloads.loads().forEach(load -> load.sendAtMost(perSecond));
    }

    @Override
    public void sendAsUsual() {
        workloads.applications().load().resume();
        workloads.loads().forEach(TortureLoad::sendAsUsual);
    }

    @Override
    public void pause(Duration time) throws InterruptedException {
        poller.sleep(time);
    }

    @Override
    public void excuseRetainedMessages() {
        workloads.all().forEach(workload -> workload.load().excuseRetainedMessages());
    }

    @Override
    public void pauseConsumers() {
        workloads.loads().forEach(TortureLoad::pauseConsumers);
    }

    @Override
    public void resumeConsumers() {
        workloads.loads().forEach(TortureLoad::resumeConsumers);
    }

    @Override
    public TemporaryClients repeatSends(LocalNode through) throws Exception {
        return new TemporaryClientsAdapter(
                targetLoad().repeatSends(cluster.nodes().indexOf(through)));
    }

    @Override
    public TemporaryClients commitInTwoPhases(LocalNode through) throws Exception {
        return new TemporaryClientsAdapter(
                targetLoad().commitInTwoPhases(cluster.nodes().indexOf(through)));
    }

    @Override
    public void note(String what) {
        notes.accept("  " + what);
    }

    @Override
    public void reportLimitViolation(String limit) {
        if (allowsLongOutages) {
            notes.accept("SLOW: " + fault + ": " + limit);
        } else {
            hasMissed = true;
            notes.accept("FAILED: " + fault + ": " + limit);
        }
    }

    @Override
    public void reportLongOutage(String outage) {
        if (!allowsLongOutages) {
            throw new FaultFailure(outage);
        }
        reportLimitViolation(outage);
    }

    NodeOutages nodeOutages() {
        return nodeOutages;
    }

    /** Returns whether any fault has reported a limit violation that fails the run. */
    boolean hasLimitViolation() {
        return hasMissed;
    }

    /**
     * Adapts the load's temporary clients to the interface that faults use, so that faults do not depend on the load
     * package.
     */
    private record TemporaryClientsAdapter(io.quorummq.torture.load.TemporaryClientGroup guests)
            implements TemporaryClients {
        @Override
        public boolean areServed() {
            return guests.areServed();
        }

        @Override
        public long repetitions() {
            return guests.repetitions();
        }

        @Override
        public void close() {
            guests.close();
        }
    }
}
