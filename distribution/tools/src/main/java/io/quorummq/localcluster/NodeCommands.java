/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs QuorumMQ CLI commands in separate processes, as a user would, without inheriting this process's QuorumMQ
 * environment variables.
 */
final class NodeCommands implements AutoCloseable {
    private static final String PREFIX = "QUORUMMQ_";
    /** The only QuorumMQ variable that child processes inherit from the user. */
    private static final String DEBUG = "QUORUMMQ_DEBUG";

    private static final Duration COMMAND_MAX = Duration.ofMinutes(5);

    private final ChildSettings settings;
    private final Credential credential;
    private final List<NodeProcess> running = new ArrayList<>();
    private boolean isClosed;

    /** Creates a runner that uses the given credential for all commands. */
    NodeCommands(ChildSettings settings, Credential credential) {
        this.settings = settings;
        this.credential = credential;
    }

    /** Creates the instance directories. */
    void create(List<String> words) throws IOException, InterruptedException {
        var command = new ArrayList<>(
                settings.launcher().command(settings.installation().directory()));
        command.add("create");
        command.addAll(words);
        var outcome = execute(builder(command));
        if (!outcome.isSuccess()) {
            throw new ClusterFailure("failed to set up the test cluster with quorummq create: "
                    + (outcome.err() + outcome.out()).strip());
        }
    }

    /** Returns the command that runs a node that listens on the given host. */
    ProcessBuilder runner(InstanceDirectory home, String host) {
        var command = new ArrayList<>(List.of("run", "-Dquorummq.host=" + host, "-Dquorummq.admin.host=" + host));
        settings.properties().forEach((name, value) -> command.add("-D" + name + "=" + value));
        return builder(home, command);
    }

    /** Starts a node. */
    NodeProcess run(ProcessBuilder runner, Redirect out) throws IOException {
        return started(runner.redirectOutput(out).redirectError(settings.isLogShown() ? Redirect.INHERIT : out));
    }

    /** Runs a command and waits for it to exit. */
    NodeCommandResult execute(ProcessBuilder builder) throws IOException, InterruptedException {
        var out = Files.createTempFile(settings.directory(), "command-", ".out");
        var err = Files.createTempFile(settings.directory(), "command-", ".err");
        try {
            var process = started(builder.redirectOutput(out.toFile()).redirectError(err.toFile()));
            try {
                var exitCode = process.awaitExit(COMMAND_MAX)
                        .orElseThrow(() -> new ClusterFailure(String.join(" ", builder.command())
                                + " did not exit within " + COMMAND_MAX.toSeconds() + " s"));
                return new NodeCommandResult(exitCode, Files.readString(out, UTF_8), Files.readString(err, UTF_8));
            } finally {
                process.kill();
            }
        } finally {
            Files.deleteIfExists(out);
            Files.deleteIfExists(err);
        }
    }

    private synchronized NodeProcess started(ProcessBuilder builder) throws IOException {
        if (isClosed) {
            throw new IllegalStateException("cannot start a process because the cluster is closed");
        }
        running.removeIf(process -> !process.isAlive());
        var child = builder.start();
        var process = new NodeProcess(child);
        running.add(process);
        child.getOutputStream().close(); // A command that reads its input must not wait for it.
        return process;
    }

    /**
     * Kills all started processes and rejects further starts, because an interrupted thread may not have noticed the
     * shutdown yet.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        running.forEach(NodeProcess::kill);
    }

    /** Returns a CLI command on an instance directory. */
    ProcessBuilder builder(InstanceDirectory home, List<String> words) {
        var command = new ArrayList<>(settings.launcher().command(home.directory()));
        command.addAll(words);
        var builder = builder(command);
        builder.environment().put("QUORUMMQ_HOME", home.directory().toString());
        return builder;
    }

    private ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command);
        var environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith(PREFIX) && !name.equals(DEBUG));
        environment.put("QUORUMMQ_SECRET_ID", credential.secretId());
        environment.put("QUORUMMQ_SECRET_KEY", credential.secretKey());
        if (!settings.javaOptions().isBlank()) {
            environment.put("QUORUMMQ_JAVA_OPTS", settings.javaOptions());
        }
        return builder;
    }
}
