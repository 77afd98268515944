/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GuaranteeViolation;
import io.quorummq.torture.history.HistoryCheckResult;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the checker itself. For each kind of violation, it must detect a broker that mishandles one message among
 * thousands and identify that message. It must report nothing when the same broker behaves correctly under the same
 * load.
 */
@LongGroup.FaultsOverload
class FaultyBuildIT {
    private static final long SEED = 20_261_129;
    private static final int SOUND_SENDS = 800;
    private static final Duration LOAD_MAX = Duration.ofSeconds(90);
    private static final int RUN_SECONDS_MAX = 240;
    private static final Duration DRAIN_MAX = Duration.ofSeconds(60);
    private static final LoadSettings SETTINGS = LoadSettings.of(120, 400).withDelaysTo(15);

    /**
     * The violations expected for the affected message of each instruction. How a duplicate is classified can depend on
     * when the second copy arrived.
     */
    private static final Map<String, Set<GuaranteeViolation>> CRIMES = Map.ofEntries(
            Map.entry("drop torture-shared 50", Set.of(GuaranteeViolation.LOST)),
            Map.entry("revive torture-shared 60", Set.of(GuaranteeViolation.UNDONE, GuaranteeViolation.SHARED)),
            Map.entry("leak torture-shared 50", Set.of(GuaranteeViolation.WITHDRAWN)),
            Map.entry(
                    "double torture-shared 50",
                    Set.of(GuaranteeViolation.TWICE, GuaranteeViolation.UNDONE, GuaranteeViolation.SHARED)),
            Map.entry("alter torture-shared 70", Set.of(GuaranteeViolation.LOST)),
            Map.entry("drop-paged torture-shared 400", Set.of(GuaranteeViolation.LOST)),
            Map.entry("revive-paged torture-shared 420", Set.of(GuaranteeViolation.UNDONE, GuaranteeViolation.SHARED)),
            Map.entry("leak-paged torture-shared 420", Set.of(GuaranteeViolation.WITHDRAWN)),
            Map.entry("overtake torture-ordered 50", Set.of(GuaranteeViolation.DISORDERED)),
            Map.entry("hurry torture-later 20", Set.of(GuaranteeViolation.EARLY)),
            Map.entry("lease-twice torture-leased 10", Set.of(GuaranteeViolation.SHARED)),
            Map.entry("vanish torture-leased 10", Set.of(GuaranteeViolation.VANISHED)),
            Map.entry("honour-old-handle torture-leased 10", Set.of(GuaranteeViolation.STALE_HANDLE)));

    @TempDir
    Path directory;

    @Test
    void checkerDetectsEveryInjectedViolationWithoutFalsePositives() throws Exception {
        var build = FaultyBuild.in(directory.resolve("faulty"));
        var crimes = FaultInstructionFile.in(directory.resolve("crimes"), List.copyOf(CRIMES.keySet()));
        var none = FaultInstructionFile.in(directory.resolve("none"), List.of());

        var sound = inBackground(() -> load(build, none, load -> load.acknowledged() >= SOUND_SENDS));
        var criminal = inBackground(() -> load(build, crimes, load -> crimes.injectedCount() == CRIMES.size()));
        CompletableFuture.allOf(sound, criminal).get(RUN_SECONDS_MAX, TimeUnit.SECONDS);

        assertThat(sound.join().isValid()).as(sound.join()::describeViolations).isTrue();
        assertDetectsEachInjectedFault(crimes, criminal.join());
        assertNoFalsePositives(crimes, criminal.join());
    }

    private static <T> CompletableFuture<T> inBackground(Callable<T> work) {
        var result = new CompletableFuture<T>();
        var thread = new Thread(() -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    /**
     * Runs the load against a broker of this build with the given fault instructions, and returns the checker's
     * verdict.
     */
    private HistoryCheckResult load(FaultyBuild build, FaultInstructionFile orders, StopCondition enough)
            throws Exception {
        var settings = ClusterSettings.plain(build.installation(), Files.createTempDirectory(directory, "node"))
                .withJavaOptions(DistributionLauncher.SHORT_LIVED)
                .withProperties(orders.property());
        try (var node = SingleNodeCluster.of(new TestCluster(settings))) {
            return load(node.start().access(), enough);
        }
    }

    private static HistoryCheckResult load(ClusterEndpoints access, StopCondition enough) throws Exception {
        var history = new ClientHistory(System::nanoTime);
        var random = new SplittableRandom(SEED);
        try (var load = new TortureLoad(access, history, SETTINGS, System::nanoTime, InstantSource.system(), random)) {
            load.start();
            await().atMost(LOAD_MAX).until(() -> enough.isReached(load));
            load.stopSending();
            load.drain(DRAIN_MAX);
        }
        return history.check();
    }

    private static void assertDetectsEachInjectedFault(FaultInstructionFile orders, HistoryCheckResult verdict)
            throws Exception {
        for (var crime : CRIMES.entrySet()) {
            var victim =
                    ChecksummedBody.name(orders.affectedBody(crime.getKey())).orElseThrow();

            assertThat(crime.getValue())
                    .as(
                            "of %s, victim of %s, in seed %d: %s",
                            victim, crime.getKey(), SEED, verdict.describeViolations())
                    .anyMatch(breach -> verdict.stories(breach).stream().anyMatch(story -> isOf(victim, story)));
        }
        assertThat(verdict.count(GuaranteeViolation.CORRUPT))
                .as(verdict::describeViolations)
                .isEqualTo(1);
    }

    private static void assertNoFalsePositives(FaultInstructionFile orders, HistoryCheckResult verdict)
            throws Exception {
        var victims = new HashSet<String>();
        for (var order : CRIMES.keySet()) {
            victims.add(ChecksummedBody.name(orders.affectedBody(order)).orElseThrow());
        }
        var others = new HashMap<GuaranteeViolation, String>();
        for (var breach : verdict.breaches().keySet()) {
            var innocent = verdict.stories(breach).stream()
                    .filter(story -> breach != GuaranteeViolation.CORRUPT
                            && victims.stream().noneMatch(each -> isOf(each, story)))
                    .collect(joining("; "));
            if (!innocent.isEmpty()) {
                others.put(breach, innocent);
            }
        }
        assertThat(others).as("victims: " + victims).isEmpty();
    }

    /** The condition that ends the load. */
    private interface StopCondition {
        boolean isReached(TortureLoad load) throws Exception;
    }

    private static boolean isOf(String victim, String story) {
        return story.startsWith(victim + ":");
    }
}
