/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import io.quorummq.upgrade.ReleaseFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests creating, configuring, starting and stopping an instance through the launcher script. */
@LongGroup.Packages
final class InstanceLifecycleIT {
    @TempDir
    private Path directory;

    @Test
    void createdInstanceRunsStopsOnSigtermAndKeepsMessages() throws Exception {
        var launcher = DistributionLauncher.assembled(directory)
                .with(Map.of(
                        "QUORUMMQ_SECRET_ID",
                        "AKIDfromTheEnvironment",
                        "QUORUMMQ_SECRET_KEY",
                        "keyFromTheEnvironment"));
        var instance = directory.resolve("instance of mine");
        var created = launcher.run("create", instance.toString(), "--port-offset", "100");
        assertThat(created.err()).isEmpty();
        assertThat(created.exitCode()).isZero();
        assertThat(Files.readString(instance.resolve("etc/broker.xml"), UTF_8))
                .contains("${quorummq.cmq.port:8180}")
                .contains("${quorummq.core.port:61716}");
        assertThat(permissions(instance.resolve("etc/credential"))).isEqualTo("rw-------");
        assertThat(launcher.run("create", instance.toString()).exitCode()).isEqualTo(2);

        var own = DistributionLauncher.of(instance.resolve("bin/quorummq"), directory);
        try (var node = RunningNode.start(own, directory)) {
            assertThat(node.credential().secretId()).isEqualTo("AKIDfromTheEnvironment");
            try (var client = node.client()) {
                client.createQueue("kept", Map.of()).get(10, TimeUnit.SECONDS);
                client.sendMessage("kept", "still here", Duration.ZERO).get(10, TimeUnit.SECONDS);
            }
            assertThat(node.stop()).isZero();
            assertThat(node.out()).endsWith("stopped\n");
        }
        try (var node = RunningNode.start(own, directory);
                var client = node.client()) {
            assertThat(client.receiveMessage("kept", Duration.ofSeconds(5)).get(10, TimeUnit.SECONDS))
                    .hasValueSatisfying(message -> assertThat(message.body()).isEqualTo("still here"));
        }
        assertThat(Files.readString(instance.resolve("log/quorummq.log"), UTF_8))
                .contains("Serving CMQ at");
    }

    /** The instance's launcher refers to the installation that created it, which no longer exists. */
    @Test
    void instanceOfOldReleaseRunsWithSpecifiedInstallation() throws Exception {
        ReleaseFixtures.V0_1_0.unpack("one-node", directory);
        var launcher = DistributionLauncher.of(directory.resolve("n1/bin/quorummq"), directory);
        var lost = launcher.run("run");
        assertThat(lost.exitCode()).isEqualTo(2);
        assertThat(lost.err()).contains("QUORUMMQ_INSTALLATION");

        var installation = DistributionLauncher.assembledDirectory().toString();
        var found = launcher.with(Map.of("QUORUMMQ_INSTALLATION", installation));
        try (var node = RunningNode.start(found, directory)) {
            // Use a queue without a retention limit, because the stored messages get older every day.
            assertThat(found.run("receive", "bodies-core").out()).contains("text");
            assertThat(node.stop()).isZero();
        }
        var talkative = launcher.with(Map.of("QUORUMMQ_INSTALLATION", installation, "QUORUMMQ_DEBUG", "1"));
        assertThat(talkative.run("credential", "list", "--home", "nowhere").err())
                .contains("\tat io.quorummq");
    }

    @Test
    void firstStartReportsAwaitedNodesAndStopsCleanly() throws Exception {
        var launcher = DistributionLauncher.assembled(directory);
        var cluster = directory.resolve("cluster");
        assertThat(launcher.run("create", cluster.toString(), "--nodes", "3").exitCode())
                .isZero();
        var words = new ArrayList<>(List.of("run", "--home", cluster + "/n1"));
        words.addAll(DistributionLauncher.freePorts());
        var out = directory.resolve("n1.out");
        var process = launcher.start(out, directory.resolve("n1.err"), words);
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(out, UTF_8).contains("waiting for n2, n3"));

            process.destroy();

            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(out, UTF_8)).startsWith("starting in ").endsWith("stopped\n");
    }

    @ParameterizedTest
    @CsvSource({
        "run --no-such-option, --no-such-option",
        "run --cmq-port many, --cmq-port",
        "run --port-offset 65000, --port-offset 65000",
        "nothing, nothing",
        "credential list, no instance directory"
    })
    void usageErrorIsReportedInOneLine(String words, String named) throws Exception {
        var outcome = DistributionLauncher.assembled(directory).run(words.split(" "));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err().lines().findFirst())
                .hasValueSatisfying(line -> assertThat(line).contains(named));
        assertThat(outcome.err().lines()).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void demoOfOneNodeSucceedsAndLeavesNoFilesBehind() throws Exception {
        assertDemoSucceeds(1);
    }

    @Test
    void demoOfThreeNodesSucceedsAndLeavesNoFilesBehind() throws Exception {
        assertDemoSucceeds(3);
    }

    private void assertDemoSucceeds(int nodes) throws Exception {
        var temporary = Files.createDirectory(directory.resolve("tmp"));
        var launcher = DistributionLauncher.assembled(directory)
                .with(Map.of("QUORUMMQ_JAVA_OPTS", "-XX:-UsePerfData -Djava.io.tmpdir=" + temporary));

        var outcome = launcher.run("demo", "--nodes", Integer.toString(nodes));

        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        assertThat(outcome.out()).contains("steps passed").doesNotContain("FAILED");
        assertThat(outcome.err()).isEmpty();
        try (var left = Files.list(temporary)) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void everyCommandHasHelp() throws Exception {
        var launcher = DistributionLauncher.assembled(directory);

        var help = launcher.run("--help");

        assertThat(help.exitCode()).isZero();
        assertThat(help.out()).contains("run", "create", "demo", "credential", "completion");
        assertThat(launcher.run("credential", "add", "--help").out()).contains("--secret-key");
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void creatingTwoNodeClusterPrintsWarning(@TempDir Path scratch) throws Exception {
        var created = DistributionLauncher.assembled(scratch).run("create", "two", "--nodes", "2");

        assertThat(created.exitCode()).isZero();
        assertThat(created.err()).contains("warning", "no node failure", "use 3 nodes");
    }
}
