/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.replication.identity.RetrySleeper;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultContext;
import io.quorummq.torture.fault.FaultFailure;
import io.quorummq.torture.fault.TemporaryClients;
import io.quorummq.torture.load.TortureLoad;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The cluster under load into which the fault-injection test ({@code quorummq torture}) injects its faults. */
final class ClusterUnderTest implements FaultContext {
    private static final Duration POLL = Duration.ofMillis(50);

    private final LocalCluster cluster;
    private final TortureLoad load;
    private final RandomGenerator random;
    private final Consumer<String> notes;
    private final LongSupplier nanoTime;
    private final RetrySleeper pause = RetrySleeper.real();
    private volatile String fault = "";
    private volatile long brokenAt;
    private volatile boolean hasMissed;

    ClusterUnderTest(LocalCluster cluster, TortureLoad load, long seed, Consumer<String> notes, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.load = load;
        this.random = new Random(seed);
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
        var before = acknowledged();
        next.inject(this);
        awaitHealthy();
        // Requests that were served before the fault was fully repaired do not prove recovery.
        brokenAt = nanoTime.getAsLong();
        awaitService();
        load.faultEnded();
        load.requireNoDeaths();
        return acknowledged() - before;
    }

    @Override
    public LocalCluster cluster() {
        return cluster;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void markDisruption() {
        load.faultStarted(fault);
        brokenAt = nanoTime.getAsLong();
    }

    @Override
    public void awaitService(Duration max) throws InterruptedException {
        var end = nanoTime.getAsLong() + max.toNanos();
        while (!load.everyProtocolServedSince(brokenAt)) {
            if (nanoTime.getAsLong() - end > 0) {
                throw new FaultFailure(
                        "the cluster did not recover from the fault: no service for " + load.notServedSince(brokenAt)
                                + " within " + max.toSeconds() + " s; last failures: " + load.lastFailures());
            }
            pause(POLL);
        }
        load.served();
    }

    @Override
    public List<String> queues() {
        return load.queues();
    }

    @Override
    public long acknowledged() {
        return load.acknowledged();
    }

    @Override
    public long closedConnections() {
        return load.closedConnections();
    }

    @Override
    public Duration longestWait() {
        return load.outages().longestWait();
    }

    @Override
    public void sendAtMost(double perSecond) {
        load.sendAtMost(perSecond);
    }

    @Override
    public void sendAsUsual() {
        load.sendAsUsual();
    }

    @Override
    public void pause(Duration time) throws InterruptedException {
        pause.sleep(time);
    }

    @Override
    public void pauseConsumers() {
        load.pauseConsumers();
    }

    @Override
    public void resumeConsumers() {
        load.resumeConsumers();
    }

    @Override
    public TemporaryClients repeatSends(LocalNode through) throws Exception {
        return new TemporaryClientsAdapter(load.repeatSends(cluster.nodes().indexOf(through)));
    }

    @Override
    public TemporaryClients commitInTwoPhases(LocalNode through) throws Exception {
        return new TemporaryClientsAdapter(
                load.commitInTwoPhases(cluster.nodes().indexOf(through)));
    }

    @Override
    public void note(String what) {
        notes.accept("  " + what);
    }

    @Override
    public void reportLimitViolation(String limit) {
        hasMissed = true;
        notes.accept("FAILED: " + fault + ": " + limit);
    }

    /** Returns whether any fault has reported a limit violation. */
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
