/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.testing.FaultPlan;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.TestSeed;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultCatalog;
import io.quorummq.torture.history.ClientLibrary;
import io.quorummq.torture.standby.StandbyFault;
import java.io.IOException;
import java.lang.reflect.Method;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes each {@link FaultPlan} of a test's level, and verifies that all guarantees hold. Only the long groups fail on
 * a long outage. Faults that require root are skipped with a prominent log message if it is unavailable, except in CI.
 */
@Tag("torture")
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class TortureIT {
    private static final Logger LOG = LoggerFactory.getLogger(TortureIT.class);
    private static final Duration CLUSTER_TIME_MAX = Duration.ofHours(1);
    private static final Duration LONGEST = Duration.ofSeconds(3);
    private static final FaultCatalog CATALOG = FaultCatalog.upTo(LONGEST).complete(LONGEST);

    /** After a failure, it has the nodes' logs. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void longGroupsInjectEveryFault() {
        var injected = Stream.of(TortureIT.class.getDeclaredMethods())
                .flatMap(method -> runsOf(method).stream())
                .filter(run -> !run.level().equals(LongGroup.GATE))
                .flatMap(run -> run.faults().stream());

        assertThat(injected)
                .hasSameElementsAs(Stream.concat(
                                CATALOG.all().stream().map(Fault::name),
                                Stream.of(StandbyFault.values()).map(StandbyFault::toString))
                        .toList());
    }

    @Test
    void guaranteesHoldUnderTheBasicFaults(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsNodes
    @Test
    void guaranteesHoldUnderProcessAndNetworkFaults(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsDisks
    @Test
    void guaranteesHoldUnderDiskFaults(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsOverload
    @Test
    void guaranteesHoldUnderOverload(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsShards
    @Test
    void guaranteesHoldUnderShardFaults(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsSpread
    @Test
    void guaranteesHoldForASpreadTenant(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.FaultsPlacement
    @Test
    void guaranteesHoldUnderReplicaMoves(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    @LongGroup.Recovery
    @Test
    void guaranteesHoldUnderStandbyFaults(TestInfo test) throws IOException {
        tortureAtLevelOf(test);
    }

    private void tortureAtLevelOf(TestInfo test) throws IOException {
        var networks = networks();
        var runs = runsOf(test.getTestMethod().orElseThrow());
        assertThat(runs).isNotEmpty();

        assertAll(runs.stream().<Executable>map(run -> () -> torture(run)));

        assertThat(directory).isDirectoryNotContaining(file -> Files.isDirectory(file));
        assertThat(networks()).isEqualTo(networks);
    }

    private static List<FaultPlan> runsOf(Method test) {
        var level = AnnotationSupport.findRepeatableAnnotations(test, Tag.class).stream()
                .filter(tag -> tag.value().startsWith(LongGroup.TAG_PREFIX))
                .map(tag -> tag.value().substring(LongGroup.TAG_PREFIX.length()))
                .findAny()
                .orElse(LongGroup.GATE);
        return FaultPlan.ALL.stream().filter(run -> run.level().equals(level)).toList();
    }

    private void torture(FaultPlan run) throws Exception {
        var hasStandby = run.options().contains("--standby");
        var faults = run.faults().stream()
                .filter(fault -> isPossible(fault, hasStandby))
                .toList();
        if (faults.isEmpty()) {
            return;
        }
        var command = new ArrayList<>(List.of("torture", "--faults=" + String.join(",", faults)));
        command.addAll(run.options());
        command.addAll(List.of("--longest=" + LONGEST.toSeconds(), "--seed=" + TestSeed.get()));
        if (run.level().equals(LongGroup.GATE)) {
            command.add("--allow-long-outages");
        }
        var description = "quorummq-test " + String.join(" ", command);
        command.add("--directory=" + directory.resolve("run-" + FaultPlan.ALL.indexOf(run)));

        var outcome = DistributionLauncher.testTools(directory).run(CLUSTER_TIME_MAX, command.toArray(String[]::new));

        LOG.info("{}\n{}", description, outcome.out());
        assertThat(outcome.exitCode())
                .as("%s%n%s%s", description, outcome.out(), outcome.err())
                .isZero();
        if (hasStandby) {
            assertThat(outcome.out())
                    .containsPattern("[1-9]\\d* messages confirmed")
                    .contains("all guarantees held");
            return;
        }
        for (var library : ClientLibrary.values()) {
            assertThat(outcome.out()).containsPattern("\\| all \\| " + library + " \\| [1-9]");
        }
        if (run.options().contains("--load=applications")) {
            return;
        }
        assertThat(outcome.out())
                .containsPattern("[1-9]\\d* connections through followers and [1-9]\\d* directly")
                .containsPattern("half messages sent, [1-9]\\d* committed, [1-9]\\d* rolled back, [1-9]")
                .containsPattern("[1-9]\\d* deliveries checked for group order, [1-9]\\d* extended leases")
                .doesNotContainPattern("were cancelled, [1-9]\\d* were skipped");
        if (run.options().contains("--spread")) {
            assertThat(outcome.out()).containsPattern("across shards: amqp [1-9]\\d*, core [1-9]\\d*, xa [1-9]");
        }
    }

    private static boolean isPossible(String fault, boolean hasStandby) {
        var prerequisites = hasStandby
                ? Stream.of(FaultPrerequisite.NETWORK)
                : CATALOG.named(fault).orElseThrow().prerequisites().stream();
        var missing = prerequisites
                .map(FaultPrerequisite::missing)
                .flatMap(Optional::stream)
                .toList();
        missing.forEach(reason -> MissingPrerequisite.report("the fault " + fault + ": " + reason));
        return missing.isEmpty();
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
