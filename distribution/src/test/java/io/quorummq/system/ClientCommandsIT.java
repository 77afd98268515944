/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.CredentialFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the launcher gives a node its class-data archive, and client commands their own and a shorter class path. */
final class ClientCommandsIT {
    private static final String COMMANDS = """
        queue create q
        queue set q trace=1 msgRetentionSeconds=600 rewindSeconds=60
        topic create t
        tenant list
        status
        version
        subscription create t s q
        publish t one
        send q two --property n:int=2
        receive q --delete --details
        message release --help
        trace q --from=-1m
        queue rewind q --to=-1s --dry-run
        queue move q DLQ
        queue browse DLQ
        quarantine list q
        quarantine discard q --all --json
        connections
        credential add other --role=quorummq-full-access
        cluster status
        cluster verify
        cluster transfer n1
        shard list
        config diff
        definitions export all.json
        definitions import all.json
        """;

    @Test
    void clientCommandsRunWithMinimalClassPath(@TempDir Path directory) throws Exception {
        var launcher = DistributionLauncher.assembled(directory);
        var ports = DistributionLauncher.freePorts();
        assertThat(launcher.run(Stream.concat(Stream.of("create", "quorummq-data", "--tls"), ports.stream())
                                .toArray(String[]::new))
                        .exitCode())
                .isZero();
        assertThat(launcher.run("queue", "list").err()).contains("no node is running");
        assertThat(launcher.run("qeueu").err()).contains("did you mean queue?");
        assertThat(launcher.run("class-archive", "--help").out()).startsWith("Usage:");

        var otherCollector = launcher.with(Map.of("QUORUMMQ_JAVA_OPTS", "-XX:+UseParallelGC"));
        try (var node = RunningNode.start(otherCollector, directory, ports)) {
            for (var command : COMMANDS.lines().toList()) {
                var outcome = launcher.run(command.split(" "));
                assertThat(outcome.exitCode())
                        .as("%s: %s %s", command, outcome, node.err())
                        .isZero();
            }

            assertRemoteCommandsNeedNoInstance(directory);
            assertJsonSuitsTheLocale(launcher, directory);
            assertThat(launcher.with(Map.of("QUORUMMQ_JAVA_OPTS", "-Xlog:class+load"))
                            .run("queue", "list")
                            .out())
                    .contains("ListOptions source: shared objects file")
                    .doesNotContain("BenchCommand source");

            var withZgc =
                    launcher.with(Map.of("QUORUMMQ_JAVA_OPTS", "-XX:+UseZGC")).run("queue", "list");
            assertThat(withZgc.exitCode()).as(withZgc.toString()).isZero();

            var intoHead = new ProcessBuilder(
                    "sh",
                    "-c",
                    "\"$0\" queue list --home quorummq-data --watch --interval 1 --json | head -n 1",
                    script());
            assertThat(DistributionLauncher.run(
                                    intoHead.directory(directory.toFile()), directory, Duration.ofMinutes(1))
                            .out())
                    .as("a watch ends with its reader")
                    .contains("DLQ");
        }
    }

    @Test
    void nodeStartsFromItsArchiveWithoutWarnings(@TempDir Path directory) throws Exception {
        var launcher = DistributionLauncher.assembled(directory);
        var archive = launcher.run("class-archive").out().strip();

        var withAllCompilers = launcher.with(Map.of("QUORUMMQ_JAVA_OPTS", "-XX:TieredStopAtLevel=4"));
        try (var node = RunningNode.start(withAllCompilers, directory)) {
            assertThat(archive).endsWith(".jsa");
            assertThat(Path.of("/proc/" + node.pid() + "/maps")).content().contains(archive);
            assertThat(node.err() + node.out()).doesNotContain("WARNING", "VM warning", "[error]");
            var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            var compiled = DistributionLauncher.run(
                    new ProcessBuilder(jcmd, Long.toString(node.pid()), "Compiler.codelist"),
                    directory,
                    Duration.ofMinutes(1));
            assertThat(compiled.out().lines().filter(line -> line.contains(" java.util.HashMap.getNode(")))
                    .as("the second column is the tier, and code of tier 1 is never optimized")
                    .isNotEmpty()
                    .noneMatch(line -> line.matches("\\d+ 1 .*"));
        }
    }

    private static String script() {
        return DistributionLauncher.assembledDirectory().resolve("bin/quorummq").toString();
    }

    private static void assertJsonSuitsTheLocale(DistributionLauncher launcher, Path directory) throws Exception {
        var unicode = launcher.with(Map.of("LC_ALL", "C.UTF-8"));
        var ascii = launcher.with(Map.of("LC_ALL", "C"));
        assertThat(launcher.run("queue", "create", "accents").exitCode()).isZero();
        // The locale of this process may lack the character, so it cannot be an argument.
        var send = new ProcessBuilder("sh", "-c", "printf 'caf\\303\\251' | \"$0\" send accents", script())
                .directory(directory.toFile());
        assertThat(DistributionLauncher.run(send, directory, Duration.ofMinutes(1))
                        .exitCode())
                .isZero();

        assertThat(unicode.run("queue", "browse", "accents", "--json").out()).contains("café");
        assertThat(ascii.run("queue", "browse", "accents", "--json").out()).contains("caf\\u00E9");
    }

    private static void assertRemoteCommandsNeedNoInstance(Path directory) throws Exception {
        var home = InstanceDirectory.at(directory.resolve("quorummq-data"));
        var credential = CredentialFile.open(home.credentials()).list().get(0);
        var pipeline = DistributionLauncher.assembled(Files.createDirectory(directory.resolve("elsewhere")))
                .with(Map.of(
                        "QUORUMMQ_SECRET_ID", credential.secretId(), "QUORUMMQ_SECRET_KEY", credential.secretKey()));
        var url = " --endpoint " + Files.readString(home.cmqEndpoint()).strip();
        for (var command : List.of(
                "credential add remote --role=quorummq-full-access",
                "cluster status",
                "definitions export all.json --all-tenants",
                "definitions import all.json --delete")) {
            var outcome = pipeline.run((command + url).split(" "));
            assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        }
        assertThat(pipeline.run(("config diff " + home.brokerXml() + url).split(" "))
                        .err())
                .contains("rest-allow-configuration");
    }
}
