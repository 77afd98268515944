/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the launcher of any version on the instances in a directory, and kills the processes when it is closed. */
final class NodeProcesses implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    NodeProcesses(Path directory) {
        this.directory = directory;
    }

    /** Starts the node in the given subdirectory, without waiting for it. */
    InstanceDirectory start(InstallationDirectory version, String instance) throws IOException {
        var home = directory.resolve(instance);
        launch(version, "run", "--home", home.toString());
        return InstanceDirectory.at(home);
    }

    /** Creates an instance of the current version in the given subdirectory. */
    InstanceDirectory create(String instance, int portOffset, int raftPort) throws IOException, InterruptedException {
        var home = directory.resolve(instance);
        var creation = launch(
                OldRelease.currentInstallation(),
                "create",
                home.toString(),
                "--port-offset=" + portOffset,
                "--raft-port=" + raftPort);
        assertThat(creation.waitFor()).as(output()).isZero();
        return InstanceDirectory.at(home);
    }

    private Process launch(InstallationDirectory version, String... words) throws IOException {
        var builder = new ProcessBuilder(
                        version.directory().resolve("bin/quorummq").toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("output").toFile()));
        builder.command().addAll(List.of(words));
        builder.environment().put("QUORUMMQ_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx512m");
        var process = builder.start();
        processes.add(process);
        return process;
    }

    void awaitSuccess(InstanceDirectory home, String... words) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> assertSucceeds(home, words));
    }

    /** Runs a command of the current version in this process, and returns what it printed. */
    String assertSucceeds(InstanceDirectory home, String... words) throws IOException {
        var result = InProcessCommand.run(home, words);
        assertThat(result.exitCode())
                .as("%s%nOutput of the nodes:%n%s", result.output(), output())
                .isZero();
        return result.output();
    }

    String output() throws IOException {
        return Files.readString(directory.resolve("output"));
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
