/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private final ClusterSettings settings;
    private final Credential credential;
    private final List<NodeProcess> running = new ArrayList<>();
    private boolean isClosed;

    /** Creates a runner that uses the given credential for all commands. */
    NodeCommands(ClusterSettings settings, Credential credential) {
        this.settings = settings;
        this.credential = credential;
    }

    /** Creates the instance directories. */
    void create(List<String> words) throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(launcherOfInstallation().toString());
        command.add("create");
        command.addAll(words);
        if (settings.shards() > 1) {
            command.add("--shards=" + settings.shards());
        }
        var outcome = execute(command);
        if (!outcome.isSuccess()) {
            throw new ClusterFailure("failed to set up the test cluster with quorummq create: "
                    + (outcome.err() + outcome.out()).strip());
        }
    }

    private Path launcherOfInstallation() {
        return settings.installation().directory().resolve("bin").resolve("quorummq");
    }

    /** Starts a node that listens on the given host. */
    NodeProcess run(InstanceDirectory home, String host, NodeFaultLayers parts, Redirect out) throws IOException {
        var command = new ArrayList<String>();
        command.add(home.launcher().toString());
        command.add("run");
        command.add("-Dquorummq.host=" + host);
        command.add("-Dquorummq.admin.host=" + host);
        settings.properties().forEach((name, value) -> command.add("-D" + name + "=" + value));
        var builder = builder(parts.inNamespace(command));
        builder.environment().putAll(parts.environment());
        return started(builder.redirectOutput(out).redirectError(settings.isLogShown() ? Redirect.INHERIT : out));
    }

    /** Runs a CLI command on an instance directory and waits for it to exit. */
    NodeCommandResult execute(InstanceDirectory home, NodeFaultLayers parts, List<String> words)
            throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(home.launcher().toString());
        command.addAll(words);
        return execute(parts.inNamespace(command));
    }

    private NodeCommandResult execute(List<String> command) throws IOException, InterruptedException {
        var out = Files.createTempFile(settings.directory(), "command-", ".out");
        var err = Files.createTempFile(settings.directory(), "command-", ".err");
        try {
            var process = started(builder(command).redirectOutput(out.toFile()).redirectError(err.toFile()));
            try {
                var exitCode = process.awaitExit(COMMAND_MAX)
                        .orElseThrow(() -> new ClusterFailure(
                                String.join(" ", command) + " did not exit within " + COMMAND_MAX.toSeconds() + " s"));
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
        var process = new NodeProcess(builder.start());
        running.add(process);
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

    private ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command)
                .redirectInput(Redirect.from(Path.of("/dev/null").toFile()));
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
