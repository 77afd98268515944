/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultContext;
import io.quorummq.torture.fault.SpreadTarget;
import io.quorummq.torture.fault.TemporaryClients;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/**
 * Injects two independent faults concurrently in the fault-injection test. Only the first
 * may take nodes down.
 */
record ConcurrentFaults(Fault first, Fault second) implements Fault {
    @Override
    public String name() {
        return first.name() + "+" + second.name();
    }

    @Override
    public String description() {
        return first.description() + "; meanwhile: " + second.description();
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        var needs = EnumSet.noneOf(FaultPrerequisite.class);
        needs.addAll(first.prerequisites());
        needs.addAll(second.prerequisites());
        return needs;
    }

    @Override
    public boolean targetsAnyShard() {
        return first.targetsAnyShard() && second.targetsAnyShard();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var mine = new Random(context.random().nextLong());
        var others = new Random(context.random().nextLong());
        var beside = CompletableFuture.runAsync(() -> {
            try {
                second.inject(new SharedFaultContext(context, others, false));
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
        try {
            first.inject(new SharedFaultContext(context, mine, true));
        } finally {
            // Wait for the second fault to repair its damage, even if the first has failed.
            beside.handle((done, failure) -> failure == null).join();
        }
        beside.join();
    }

    /**
     * One fault's view of the shared context. It has its own random generator, so that its choices do not depend on the
     * timing of the other fault.
     */
    private record SharedFaultContext(FaultContext context, RandomGenerator random, boolean takesNodes)
            implements FaultContext {
        @Override
        public LocalCluster cluster() {
            return context.cluster();
        }

        @Override
        public int shard() {
            return context.shard();
        }

        @Override
        public Credential loginOn(int shard) {
            return context.loginOn(shard);
        }

        @Override
        public Optional<SpreadTarget> spreadTenant() {
            return context.spreadTenant();
        }

        @Override
        public Credential startTenant() throws Exception {
            return context.startTenant();
        }

        @Override
        public void tenantSettled(int shard) throws InterruptedException {
            context.tenantSettled(shard);
        }

        @Override
        public List<Integer> loadedShards() {
            return context.loadedShards();
        }

        @Override
        public void markDisruption() {
            context.markDisruption();
        }

        @Override
        public void awaitService(Duration max) throws InterruptedException {
            context.awaitService(max);
        }

        /**
         * Waits only on behalf of the fault that may take nodes down, because only that fault knows when they return.
         */
        @Override
        public void awaitHealthy() throws InterruptedException {
            if (takesNodes) {
                context.awaitHealthy();
            }
        }

        @Override
        public List<String> queues() {
            return context.queues();
        }

        @Override
        public long acknowledged() {
            return context.acknowledged();
        }

        @Override
        public long closedConnections() {
            return context.closedConnections();
        }

        @Override
        public List<String> lastClosedConnections() {
            return context.lastClosedConnections();
        }

        @Override
        public Duration longestWait() {
            return context.longestWait();
        }

        @Override
        public void sendAtMost(double perSecond) {
            context.sendAtMost(perSecond);
        }

        @Override
        public void sendAsUsual() {
            context.sendAsUsual();
        }

        @Override
        public void pause(Duration time) throws InterruptedException {
            context.pause(time);
        }

        @Override
        public void excuseRetainedMessages() {
            context.excuseRetainedMessages();
        }

        @Override
        public void pauseConsumers() {
            context.pauseConsumers();
        }

        @Override
        public void resumeConsumers() {
            context.resumeConsumers();
        }

        @Override
        public TemporaryClients repeatSends(LocalNode through) throws Exception {
            return context.repeatSends(through);
        }

        @Override
        public TemporaryClients commitInTwoPhases(LocalNode through) throws Exception {
            return context.commitInTwoPhases(through);
        }

        @Override
        public void note(String what) {
            context.note(what);
        }

        @Override
        public void reportLimitViolation(String limit) {
            context.reportLimitViolation(limit);
        }

        @Override
        public void reportLongOutage(String outage) {
            context.reportLongOutage(outage);
        }
    }
}
