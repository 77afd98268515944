/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.TestSeed;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultCatalog;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the user-facing torture command and verifies that all guarantees hold. It injects a selection of faults, or all
 * of them with {@code -Dquorummq.test.all-faults=true}. docs/internals/fault-testing.md describes longer runs. Faults
 * that require root are skipped with a prominent log message if it is unavailable, except in CI.
 */
@Tag("fault")
@Tag("torture")
final class TortureIT {
    private static final Logger LOG = LoggerFactory.getLogger(TortureIT.class);

    private static final Duration TIME_MAX = Duration.ofMinutes(30);
    private static final Duration LONGEST = Duration.ofSeconds(3);
    /** Set {@code -Dquorummq.test.seed=} to reproduce a different order of faults. */
    static final long SEED = Long.getLong(TestSeed.PROPERTY, 1);

    static final String ALL_FAULTS = "quorummq.test.all-faults";

    /** The faults that run by default. They cover processes, the network, clocks, disks, membership and queues. */
    private static final Set<String> SELECTION = Set.of(
            "churn",
            "clock-forward",
            "disk-full-leader",
            "fsync-error-leader",
            "kill-leader",
            "partition-leader",
            "pause-leader",
            "power-cut-all",
            "slow-sync-leader",
            "snapshot-installation",
            "wipe-follower");

    /**
     * The faults for the first of two clusters that run in parallel. They take about half of the total time and include
     * all faults that measure timing or write the most data.
     */
    private static final Set<String> ON_THE_FIRST = Set.of(
            "backlog",
            "churn",
            "operator",
            "rolling-restart",
            "silence",
            "slow-sync-follower",
            "slow-sync-leader",
            "snapshot-installation",
            "starve",
            "wipe-follower",
            "wipe-leader");

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 35, unit = TimeUnit.MINUTES)
    void allGuaranteesHoldUnderFaults() throws Exception {
        assertThat(FaultCatalog.upTo(LONGEST).all())
                .extracting(Fault::name)
                .containsAll(ON_THE_FIRST)
                .containsAll(SELECTION);

        var byCluster = supportedFaults()
                .filter(fault -> !TortureOverloadIT.FAULTS.contains(fault))
                .filter(fault -> Boolean.getBoolean(ALL_FAULTS) || SELECTION.contains(fault))
                .collect(partitioningBy(ON_THE_FIRST::contains))
                .values();
        var networks = networks();

        var clusters = byCluster.stream()
                .map(faults -> supplyAsync(() -> torture(faults), command -> new Thread(command, "torture").start()))
                .toList();
        allOf(clusters.toArray(CompletableFuture[]::new)).join();

        for (var cluster : clusters) {
            var outcome = cluster.join();
            LOG.info("{}", outcome.out());
            assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
            assertThat(outcome.out())
                    .containsPattern("[1-9]\\d* connections through followers and [1-9]\\d* directly")
                    .containsPattern("half messages sent, [1-9]\\d* committed, [1-9]\\d* rolled back, [1-9]")
                    .containsPattern("[1-9]\\d* deliveries checked for group order, [1-9]\\d* extended leases");
        }
        assertThat(directory).isDirectoryNotContaining(file -> Files.isDirectory(file));
        assertThat(networks()).isEqualTo(networks);
    }

    /** Returns the names of all faults that can be injected on this machine. */
    private static Stream<String> supportedFaults() {
        return FaultCatalog.upTo(LONGEST).all().stream()
                .filter(TortureIT::isPossible)
                .map(Fault::name);
    }

    private static boolean isPossible(Fault fault) {
        var missing = fault.prerequisites().stream()
                .map(FaultPrerequisite::missing)
                .flatMap(Optional::stream)
                .toList();
        if (missing.isEmpty() || "true".equals(System.getenv("CI"))) {
            return true;
        }
        LOG.error("*** The fault {} is SKIPPED: {} ***", fault.name(), missing);
        return false;
    }

    private NodeCommandResult torture(List<String> faults) {
        try {
            return DistributionLauncher.assembled(directory)
                    .run(
                            TIME_MAX,
                            "torture",
                            "--seed=" + SEED,
                            "--longest=" + LONGEST.toSeconds(),
                            "--rate=80",
                            "--faults=" + String.join(",", faults),
                            "--directory=" + directory.resolve("cluster-of-" + faults.size()));
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    /** Returns the names of the machine's network interfaces and namespaces. */
    private static Set<String> networks() throws IOException {
        var names = new TreeSet<String>();
        NetworkInterface.networkInterfaces().forEach(one -> names.add(one.getName()));
        var namespaces = Path.of("/run/netns").toFile().list();
        if (namespaces != null) {
            names.addAll(List.of(namespaces));
        }
        return names;
    }
}
