/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the launcher of any version on the instances in a directory, and kills the processes when it is closed. */
public final class NodeProcesses implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(5);
    static final Map<String, String> LOGIN_VARIABLES =
            Map.of("QUORUMMQ_SECRET_ID", LOGIN.secretId(), "QUORUMMQ_SECRET_KEY", LOGIN.secretKey());

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    public NodeProcesses(Path directory) {
        this.directory = directory;
    }

    /** Starts the node in the given subdirectory, without waiting for it. */
    public InstanceDirectory start(InstallationDirectory version, String instance) throws IOException {
        var home = directory.resolve(instance);
        launch(version, "run", "--home", home.toString());
        return InstanceDirectory.at(home);
    }

    /** Creates an instance in the given subdirectory, with the first credential of the recordings. */
    public InstanceDirectory create(InstallationDirectory version, String instance, PortSettings ports)
            throws IOException, InterruptedException {
        var home = directory.resolve(instance);
        var creation = launch(
                version,
                "create",
                home.toString(),
                "--port-offset=" + ports.offset(),
                "--raft-port=" + ports.named().get(Port.RAFT));
        assertThat(creation.waitFor()).as(output()).isZero();
        processes.remove(creation);
        return InstanceDirectory.at(home);
    }

    private Process launch(InstallationDirectory version, String... words) throws IOException {
        var builder = new ProcessBuilder(
                        version.directory().resolve("bin/quorummq").toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("output").toFile()));
        builder.command().addAll(List.of(words));
        builder.environment().put("QUORUMMQ_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx1g");
        builder.environment().putAll(LOGIN_VARIABLES);
        var process = builder.start();
        processes.add(process);
        return process;
    }

    /** Waits until the node with the given ports serves clients. */
    public void awaitReady(PortSettings ports) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast(this::requireAlive)
                .untilAsserted(
                        () -> assertThat(NodeEndpoints.atOffset(ports.offset()).isReady())
                                .as(this::output)
                                .isTrue());
    }

    /** Fails if a node has exited. */
    public void requireAlive() {
        assertThat(processes).as(() -> "Output of the nodes:\n" + output()).allMatch(Process::isAlive);
    }

    /** Waits until the only process has exited, and returns its exit code. */
    int awaitExit() {
        var process = processes.get(0);
        await().atMost(PATIENCE).until(() -> !process.isAlive());
        processes.remove(process);
        return process.exitValue();
    }

    void awaitLevel(InstanceDirectory home, int level) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            var status = assertSucceeds(home, "cluster", "status", "--json");
            // A warning may precede it, such as that the placement is not known yet.
            var json = status.replaceAll("(?m)^quorummq: .*", "");
            assertThat(JsonCodec.parse(json, ClusterStatus.class).level()).isEqualTo(level);
        });
    }

    void awaitSuccess(InstanceDirectory home, String... words) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> assertSucceeds(home, words));
    }

    /** Runs a command of the current version in this process, and returns what it printed. */
    String assertSucceeds(InstanceDirectory home, String... words) {
        var result = InProcessCommand.run(home, words);
        assertThat(result.exitCode())
                .as("%s%nOutput of the nodes:%n%s", result.output(), output())
                .isZero();
        return result.output();
    }

    public String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void killAll() {
        for (var process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        processes.clear();
    }

    @Override
    public void close() {
        killAll();
    }
}
