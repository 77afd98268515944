/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.system.TortureSchedule.Cluster;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.Rotation;
import io.quorummq.torture.fault.Fault;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the user-facing torture command with the faults of the {@link TortureSchedule}, and verifies that all guarantees
 * hold. The clusters run one after the other, because each keeps two processors busy. Only a complete run fails on
 * a long outage. Faults that require root are skipped with a prominent log message if it is unavailable, except in CI.
 */
@Tag("torture")
final class TortureIT {
    private static final Logger LOG = LoggerFactory.getLogger(TortureIT.class);
    private static final Duration CLUSTER_TIME_MAX = Duration.ofHours(1);

    private final Rotation rotation = Rotation.current();

    /** After a failure, it has the nodes' logs. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void allGuaranteesHoldUnderFaults() throws Exception {
        var networks = networks();

        assertAll(TortureSchedule.of(rotation).entrySet().stream()
                .<Executable>map(run -> () -> torture(run.getKey(), supported(run.getValue()))));

        assertThat(directory).isDirectoryNotContaining(file -> Files.isDirectory(file));
        assertThat(networks()).isEqualTo(networks);
    }

    /** Returns those of the faults that can be injected on this machine. */
    private List<String> supported(Set<String> names) {
        return TortureSchedule.ALL_FAULTS.stream()
                .filter(fault -> names.contains(fault.name()) && isPossible(fault))
                .map(Fault::name)
                .toList();
    }

    private static boolean isPossible(Fault fault) {
        var missing = fault.prerequisites().stream()
                .map(FaultPrerequisite::missing)
                .flatMap(Optional::stream)
                .toList();
        missing.forEach(reason -> MissingPrerequisite.report("the fault " + fault.name() + ": " + reason));
        return missing.isEmpty();
    }

    private void torture(Cluster cluster, List<String> faults) throws Exception {
        if (faults.isEmpty()) {
            return;
        }
        var command = new ArrayList<>(List.of("torture", "--faults=" + String.join(",", faults)));
        command.addAll(cluster.options);
        command.addAll(List.of("--longest=" + TortureSchedule.LONGEST.toSeconds(), "--seed=" + rotation.seed()));
        if (!rotation.isComplete()) {
            command.add("--allow-long-outages");
        }
        var description = "quorummq " + String.join(" ", command);
        command.add("--directory=" + directory.resolve(cluster.name()));

        var outcome = DistributionLauncher.assembled(directory).run(CLUSTER_TIME_MAX, command.toArray(String[]::new));

        LOG.info("{}\n{}", description, outcome.out());
        assertThat(outcome.exitCode())
                .as("%s%n%s%s", description, outcome.out(), outcome.err())
                .isZero();
        assertThat(outcome.out())
                .containsPattern("[1-9]\\d* connections through followers and [1-9]\\d* directly")
                .containsPattern("half messages sent, [1-9]\\d* committed, [1-9]\\d* rolled back, [1-9]")
                .containsPattern("[1-9]\\d* deliveries checked for group order, [1-9]\\d* extended leases")
                .doesNotContainPattern("were cancelled, [1-9]\\d* were skipped");
        if (cluster == Cluster.SPREAD) {
            assertThat(outcome.out()).containsPattern("across shards: amqp [1-9]\\d*, core [1-9]\\d*, xa [1-9]");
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
