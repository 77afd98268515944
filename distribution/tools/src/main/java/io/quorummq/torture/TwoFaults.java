/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.cluster.LocalCluster;
import io.quorummq.torture.cluster.Need;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.Ground;
import io.quorummq.torture.fault.Guests;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/** Injects two independent faults concurrently. Only the first may take nodes down. */
record TwoFaults(Fault first, Fault second) implements Fault {
    @Override
    public String name() {
        return first.name() + "+" + second.name();
    }

    @Override
    public String about() {
        return first.about() + "; meanwhile: " + second.about();
    }

    @Override
    public Set<Need> needs() {
        var needs = EnumSet.noneOf(Need.class);
        needs.addAll(first.needs());
        needs.addAll(second.needs());
        return needs;
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var mine = new Random(ground.random().nextLong());
        var others = new Random(ground.random().nextLong());
        var beside = CompletableFuture.runAsync(() -> {
            try {
                second.strike(new SharedGround(ground, others, false));
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
        try {
            first.strike(new SharedGround(ground, mine, true));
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
    private record SharedGround(Ground ground, RandomGenerator random, boolean takesNodes) implements Ground {
        @Override
        public LocalCluster cluster() {
            return ground.cluster();
        }

        @Override
        public void broken() {
            ground.broken();
        }

        @Override
        public void awaitService(Duration max) throws InterruptedException {
            ground.awaitService(max);
        }

        /**
         * Waits only on behalf of the fault that may take nodes down, because only that fault knows when they return.
         */
        @Override
        public void awaitWhole() throws InterruptedException {
            if (takesNodes) {
                ground.awaitWhole();
            }
        }

        @Override
        public List<String> queues() {
            return ground.queues();
        }

        @Override
        public long acknowledged() {
            return ground.acknowledged();
        }

        @Override
        public long closedConnections() {
            return ground.closedConnections();
        }

        @Override
        public Duration longestWait() {
            return ground.longestWait();
        }

        @Override
        public void sendAtMost(double perSecond) {
            ground.sendAtMost(perSecond);
        }

        @Override
        public void sendAsUsual() {
            ground.sendAsUsual();
        }

        @Override
        public void pause(Duration time) throws InterruptedException {
            ground.pause(time);
        }

        @Override
        public void pauseConsumers() {
            ground.pauseConsumers();
        }

        @Override
        public void resumeConsumers() {
            ground.resumeConsumers();
        }

        @Override
        public Guests repeatSends() throws Exception {
            return ground.repeatSends();
        }

        @Override
        public Guests commitInTwoPhases() throws Exception {
            return ground.commitInTwoPhases();
        }

        @Override
        public void note(String what) {
            ground.note(what);
        }

        @Override
        public void missed(String limit) {
            ground.missed(limit);
        }
    }
}
