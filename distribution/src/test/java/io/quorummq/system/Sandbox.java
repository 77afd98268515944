/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A disposable copy of this machine for installation tests, with its own file system, processes and network. Nothing
 * remains after it is closed.
 */
final class Sandbox implements AutoCloseable {
    /** The directory into which {@link #unpackTarball} unpacks, and in which scripts run. */
    static final String DIRECTORY = "/run/work";

    private static final Path RESOURCES = Path.of("src/test/resources/sandbox");
    private static final Duration COMMAND_MAX = Duration.ofMinutes(5);

    private final Process namespaces;
    private final long firstProcess;
    private final Path scratch;

    private Sandbox(Process namespaces, Path scratch) {
        this.namespaces = namespaces;
        this.firstProcess = namespaces.children().findFirst().orElseThrow().pid();
        this.scratch = scratch;
    }

    static Sandbox boot(Path scratch) throws Exception {
        TestPrerequisites.programs("unshare", "nsenter", "setpriv", "ip", "curl", "useradd", "systemctl");
        var command = new ArrayList<>(
                List.of("unshare --mount --propagation private --net --uts --pid --kill-child bash".split(" ")));
        command.add(RESOURCES.resolve("boot").toString());
        command.add(Files.createTempDirectory(scratch, "root").toString());
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = process.inputReader(UTF_8).readLine();
        if (!"booted".equals(said)) {
            process.destroyForcibly().waitFor();
            MissingPrerequisite.skipTest("a sandbox needs root, namespaces and overlayfs: " + said);
        }
        var sandbox = new Sandbox(process, scratch);
        if (!sandbox.attempt("runuser -u nobody -- java -version && ! id quorummq")
                .isSuccess()) {
            sandbox.close();
            MissingPrerequisite.skipTest(
                    "a sandbox needs a JDK on the root file system that all users can run, and no user quorummq");
        }
        sandbox.copyResource("systemctl", "/usr/local/bin");
        return sandbox;
    }

    /** Returns the built package with the given file name suffix. */
    static Path builtPackage(String extension) {
        return Path.of(System.getProperty("quorummq.packages") + extension);
    }

    void unpackTarball() throws Exception {
        runWithInput(builtPackage(".tar.gz"), "tar -xz --strip-components 1");
    }

    void copyResource(String name, String directory) throws Exception {
        runWithInput(RESOURCES.resolve(name), "cd %s; cat >%s; chmod 755 %<s".formatted(directory, name));
    }

    void write(String file, String text) throws Exception {
        runWithInput(
                Files.writeString(Files.createTempFile(scratch, "in", ".txt"), text),
                "mkdir -p $(dirname %s); cat >%<s".formatted(file));
    }

    /** Runs a script that must succeed, with a file of the host machine as its standard input. */
    String runWithInput(Path input, String script) throws Exception {
        var outcome = DistributionLauncher.run(shell(script).redirectInput(input.toFile()), scratch, COMMAND_MAX);
        assertThat(outcome.exitCode())
                .as("%s%n%s%s", script, outcome.out(), outcome.err())
                .isZero();
        return outcome.out().strip();
    }

    /** Runs a script that must succeed and returns its output. */
    String run(String script) throws Exception {
        return runWithInput(Path.of("/dev/null"), script);
    }

    NodeCommandResult attempt(String script) throws Exception {
        return DistributionLauncher.run(shell(script), scratch, COMMAND_MAX);
    }

    /** Retries a script until it succeeds. If it never does, the failure includes the given logs. */
    void eventually(String script, String logs) {
        await().atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> run("{ %s; } || { tail -n 30 %s; exit 1; }".formatted(script, logs)));
    }

    void awaitReady(int adminPort) {
        eventually("curl -sf http://127.0.0.1:" + adminPort + "/health/ready", "/run/journal");
    }

    private ProcessBuilder shell(String script) {
        // If the sandbox has exited, its process ID may have been reused by another process.
        assertThat(namespaces.isAlive()).as("the sandbox is there").isTrue();
        var shell = new ProcessBuilder(
                "nsenter",
                "--target=" + firstProcess,
                "--mount",
                "--net",
                "--uts",
                "--pid",
                "bash",
                "-ec",
                "umask 022; mkdir -p %s; cd %<s; %s".formatted(DIRECTORY, script));
        shell.environment().clear();
        shell.environment().put("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        shell.environment().put("QUORUMMQ_JAVA_OPTS", DistributionLauncher.SHORT_LIVED);
        return shell;
    }

    /** Ends the sandbox's first process, which terminates all its other processes. */
    @Override
    public void close() throws IOException {
        namespaces.getOutputStream().close();
        namespaces.onExit().join();
    }
}
