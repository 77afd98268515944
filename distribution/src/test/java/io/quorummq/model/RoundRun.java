/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the scenarios of a round step by step on one cluster, with its disruptions in between. */
final class RoundRun implements AutoCloseable {
    /** The Artemis client would use such a queue in place of a missing one. */
    private static final String NO_FALLBACK_QUEUES =
            "<address-setting match='jms.queue.#'><auto-create-queues>false</auto-create-queues></address-setting>";

    private static final Logger LOG = LoggerFactory.getLogger(RoundRun.class);

    private static final Duration STEP_MAX = Client.PATIENCE.multipliedBy(3).plus(Outgoing.LONG_DELAY);

    private final Round round;
    private final ModelCluster cluster;
    private final List<Member> members = new ArrayList<>();
    private final ExecutorService threads = Threads.cached("scenario");
    private final Map<Scenario, Throwable> failures = new ConcurrentHashMap<>();

    RoundRun(Round round, ModelCluster cluster) throws IOException {
        this.round = round;
        this.cluster = cluster;
        for (var scenario : round.scenarios()) {
            var topology = new Topology(scenario, cluster, members.size());
            members.add(new Member(scenario, topology, new ScenarioRun(scenario, topology, cluster)));
        }
    }

    /** Returns the scenarios that have failed, and throws if the cluster as a whole has. */
    Map<Scenario, Throwable> run() throws Exception {
        cluster.start();
        setUp();
        for (var step = 0; step < Scenario.STEPS; step++) {
            var current = step;
            if (step == Scenario.STEPS - 1) {
                openTargets();
            }
            inParallel("step " + step, member -> member.run().take(current));
            if (step < round.disruptions().size()) {
                disrupt(round.disruptions().get(step), step);
            }
        }
        inParallel("the end", member -> member.run().verifyEmpty());
        if (failures.isEmpty()) {
            verifyInternalQueuesAreEmpty();
            cluster.verifyBalance();
        }
        return failures;
    }

    /** Checks the fates of the messages, and lets the targets take those that wait for them in outboxes. */
    private void openTargets() throws Exception {
        inParallel("the check of the targets", member -> member.run().verifyFates());
        var awaited = members.stream()
                .filter(member -> member.run().hasWaitingMessages())
                .toList();
        if (!awaited.isEmpty()) {
            awaited.forEach(member -> member.topology().openTarget());
            configure("");
        }
    }

    private void setUp() throws Exception {
        configure("");
        inParallel("the setup", member -> member.topology().create());
    }

    private void configure(String moreSettings) throws IOException {
        cluster.configure(
                NO_FALLBACK_QUEUES + joined(Topology::addressSettings) + moreSettings,
                joined(Topology::diverts),
                joined(Topology::addresses));
    }

    private String joined(Function<Topology, String> part) {
        return members.stream().map(Member::topology).map(part).collect(Collectors.joining());
    }

    private void disrupt(Disruption disruption, int step) throws Exception {
        if (failures.isEmpty()) {
            cluster.verifyBalance(); // A new leader starts a new balance.
        }
        switch (disruption) {
            case NONE -> {}
            case CRASH -> cluster.crash();
            case FAILOVER -> cluster.failOver();
            case SPLIT -> cluster.split('c');
            case RESTORE -> cluster.restore();
            case MOVED_LOGIN -> cluster.moveProducers(step == 0 || !failures.isEmpty());
            case CONFIG_APPLY ->
                configure("<address-setting match='unused-" + step
                        + "'><redelivery-delay>1</redelivery-delay></address-setting>");
            case RECREATED_TENANT -> {
                inParallel("the purge", member -> member.run().discardAll());
                cluster.configure("", "", "");
                inParallel("the deletion", member -> member.topology().delete());
                if (failures.isEmpty()) {
                    cluster.deleteTenant();
                    cluster.createTenant();
                }
                setUp();
            }
        }
    }

    private void verifyInternalQueuesAreEmpty() {
        var rest = members.get(0).topology().rest();
        await().pollInSameThread().atMost(Client.PATIENCE).untilAsserted(() -> {
            assertThat(cluster.outboxes()).isEmpty();
            assertThat(cluster.delayedMessages()).as("delayed messages").isZero();
            for (var name : List.of("DLQ", "ExpiryQueue")) {
                assertThat(rest.count(new Destination(cluster.prefix(), name, false)))
                        .as("messages in %s", name)
                        .isZero();
            }
        });
    }

    /** Applies an action to every scenario that has not failed yet. */
    private void inParallel(String when, Action action) throws InterruptedException {
        var begun = System.nanoTime();
        var running = members.stream()
                .filter(member -> !failures.containsKey(member.scenario()))
                .toList();
        var results = threads.invokeAll(
                running.stream()
                        .map(member -> Executors.callable(() -> {
                            try {
                                action.apply(member);
                            } catch (Exception | AssertionError e) {
                                var failure = new AssertionError(
                                        "scenario " + members.indexOf(member) + " at " + when + ": " + e, e);
                                LOG.warn("{}: {}", member.scenario(), failure.getMessage());
                                failures.putIfAbsent(member.scenario(), failure);
                            }
                        }))
                        .toList(),
                STEP_MAX.toSeconds(),
                TimeUnit.SECONDS);
        LOG.info("{}: {} has taken {} s", cluster, when, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
        for (var n = 0; n < running.size(); n++) {
            if (results.get(n).isCancelled()) {
                failures.putIfAbsent(running.get(n).scenario(), new AssertionError("a client hangs at " + when));
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        members.forEach(member -> member.topology().close());
    }

    private record Member(Scenario scenario, Topology topology, ScenarioRun run) {}

    private interface Action {
        void apply(Member member) throws Exception;
    }
}
