/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of a local cluster: an instance directory and the process that runs it, which can be restarted repeatedly.
 */
public final class LocalNode {
    private static final int ANSWER_MILLIS_MAX = 1000;
    /** Scraping the metrics of thousands of queues is slow on a busy machine. */
    private static final int METRICS_MILLIS_MAX = 15_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(30);
    private static final int LINES_TOLD = 20;

    private final InstanceDirectory home;
    private final String host;
    private final int portOffset;
    private final NodeFaultLayers parts;
    private final NodeCommands commands;
    private final Path out;
    private volatile @Nullable NodeProcess process;

    LocalNode(InstanceDirectory home, String host, int portOffset, NodeFaultLayers parts, NodeCommands commands) {
        this.home = home;
        this.host = host;
        this.portOffset = portOffset;
        this.parts = parts;
        this.commands = commands;
        this.out = home.directory().resolveSibling(label() + ".out");
    }

    /** Returns the node's name in the cluster, such as n1, n2 or n3. */
    public String label() {
        return home.directory().getFileName().toString();
    }

    /** Returns the node's instance directory. */
    public Path home() {
        return home.directory();
    }

    /** Returns the node's data directory. */
    public Path data() {
        return home.data();
    }

    /** Returns the directory that exists while the node has a replica of the given shard. */
    public Path replicaDirectory(int shard) {
        return data().resolve("shard-" + shard);
    }

    /** Starts the process without waiting for it to become ready. */
    public void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException("cannot start the test node: " + label() + " is already running");
        }
        process = commands.run(home, host, parts, Redirect.appendTo(out.toFile()));
    }

    /** Kills the process like {@code kill -9} and waits until it has exited. */
    public void kill() {
        var running = process;
        if (running != null) {
            running.kill();
        }
    }

    /** Asks the process to stop, like {@code kill}, without waiting. */
    public void terminate() {
        started().terminate();
    }

    /** Suspends the process without warning, while time continues to pass. */
    public void pause() throws IOException {
        started().pause();
    }

    /** Resumes the process after a pause. */
    public void resume() throws IOException {
        started().resume();
    }

    /** Waits for the process to exit and returns its exit code. Fails if it does not exit in time. */
    public int awaitExit(Duration max) throws InterruptedException {
        return started()
                .awaitExit(max)
                .orElseThrow(() -> new ClusterFailure(
                        label() + " did not exit within " + max.toSeconds() + " s: " + recentOutput()));
    }

    /** Stops the process like {@code kill}, and falls back to {@code kill -9} if that takes too long. */
    public void stop() {
        if (!isAlive()) {
            return;
        }
        terminate();
        try {
            if (started().awaitExit(STOP_MAX).isPresent()) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill();
    }

    /** Returns whether the process is running or paused. */
    public boolean isAlive() {
        var running = process;
        return running != null && running.isAlive();
    }

    /** Fails if the process has exited. */
    public void requireAlive() {
        if (!isAlive()) {
            throw new ClusterFailure(
                    label() + " exited unexpectedly with code " + exitCode().orElseThrow());
        }
    }

    /** Returns the exit code of the most recent process, or empty while it is running. */
    public OptionalInt exitCode() {
        var ended = process;
        return ended == null ? OptionalInt.empty() : ended.exitCode();
    }

    /** Returns the IDs of the process and all its descendants. */
    Stream<Long> processes() {
        return started().pids();
    }

    /** Returns the ID of the process. */
    public long pid() {
        return started().pid();
    }

    /** Returns whether the node reports an active broker on shard 0. Returns false if it does not respond. */
    public boolean isLeader() {
        return passesHealthCheck("leader");
    }

    /** Returns whether the node reports that it is the leader of the shard. Returns false if it does not respond. */
    public boolean isLeader(int shard) {
        return shard == 0 ? isLeader() : metricsIfLive().isLeader(shard);
    }

    /** Returns whether the node reports that it is ready for clients. Returns false if it does not respond. */
    public boolean isReady() {
        return passesHealthCheck("ready");
    }

    /** Returns whether the node is the leader of shard 0 and its followers have nearly caught up. */
    public boolean isLeaderWithFollowersInSync() {
        return isLeader() && metricsIfLive().isLeaderWithFollowersInSync(0);
    }

    /**
     * Returns whether the node is warming up. Files left over from a killed process's warm-up are ignored, because a
     * node that immediately becomes the leader does not remove them.
     */
    public boolean isWarmingUp() throws IOException {
        var begun = ProcessHandle.of(pid()).flatMap(handle -> handle.info().startInstant());
        try {
            var changed = Files.getLastModifiedTime(data().resolve("rehearsal"));
            return begun.isPresent() && changed.toInstant().isAfter(begun.get());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Describes the node's startup stage. */
    String stage() {
        if (!isAlive()) {
            return "has exited";
        }
        if (!passesHealthCheck("live")) {
            return "starts";
        }
        if (isLeader()) {
            return isLeaderWithFollowersInSync() ? "leads" : "is the leader while the others catch up";
        }
        return isReady() ? "follows" : "is waiting for a leader or catching up";
    }

    private boolean passesHealthCheck(String page) {
        if (!isAlive() || started().isPaused()) {
            return false;
        }
        try {
            return adminRequest("/health/" + page, ANSWER_MILLIS_MAX).getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYetOrDead) {
            return false;
        }
    }

    /** Returns the sum of all metric lines that start with the given prefix. */
    public double metric(String beginning) throws IOException {
        return metrics().sum(beginning);
    }

    /** Scrapes the metrics that the node serves without a login. */
    public NodeMetrics metrics() throws IOException {
        try (var body = adminRequest("/metrics", METRICS_MILLIS_MAX).getInputStream()) {
            return new NodeMetrics(
                    new String(body.readAllBytes(), UTF_8).lines().toList());
        }
    }

    /** Returns no samples if the node does not respond. The health check detects that much sooner than a scrape. */
    NodeMetrics metricsIfLive() {
        try {
            return passesHealthCheck("live") ? metrics() : new NodeMetrics(List.of());
        } catch (IOException notYetOrDead) {
            return new NodeMetrics(List.of());
        }
    }

    private HttpURLConnection adminRequest(String path, int timeoutMillis) throws IOException {
        var url = URI.create("http://" + at(Port.ADMIN) + path).toURL();
        if (url.openConnection() instanceof HttpURLConnection connection) {
            connection.setConnectTimeout(timeoutMillis);
            connection.setReadTimeout(timeoutMillis);
            return connection;
        }
        throw new IllegalStateException(url + " is not an HTTP URL");
    }

    /** Returns the host and port of one of the node's endpoints. */
    public String at(Port port) {
        return host + ":" + (port.defaultNumber() + portOffset);
    }

    /** Returns the socket address of one of the node's endpoints. */
    public InetSocketAddress socketAddress(Port port) {
        return new InetSocketAddress(host, port.defaultNumber() + portOffset);
    }

    /**
     * Runs a CLI command on the node's instance directory and waits for it to exit. The command runs in the node's
     * network namespace, so a partition affects it too.
     */
    public NodeCommandResult command(String... words) throws IOException, InterruptedException {
        return commands.execute(home, parts, List.of(words));
    }

    /** Runs a CLI command with a subcommand like {@link #command}, and returns its output. Fails if the command does. */
    String commandOutput(String... words) throws IOException, InterruptedException {
        var outcome = command(words);
        if (!outcome.isSuccess()) {
            throw new ClusterFailure("quorummq %s %s exited with code %d: %s"
                    .formatted(words[0], words[1], outcome.exitCode(), (outcome.out() + outcome.err()).strip()));
        }
        return outcome.out();
    }

    /** Returns the controls for the node's network. */
    public NodeNetwork network() {
        return NodeFaultLayers.present(parts.network(), FaultPrerequisite.NETWORK);
    }

    /** Returns the controls for the node's data disk. */
    public NodeDisk disk() {
        return NodeFaultLayers.present(parts.disk(), FaultPrerequisite.DISKS);
    }

    /** Returns the controls for the node's fsync calls. */
    public FsyncFaultInjector sync() {
        return NodeFaultLayers.present(parts.sync(), FaultPrerequisite.SYNC);
    }

    /** Returns the controls for the node's wall clock. */
    public NodeClock clock() {
        return NodeFaultLayers.present(parts.clock(), FaultPrerequisite.CLOCK);
    }

    /**
     * Returns the last lines of the node's output, for diagnosing failures. The output includes the log, unless that is
     * written to stderr.
     */
    public String recentOutput() {
        var state = !isAlive() ? " (exited: " + exitCode() + ")" : started().isPaused() ? " (paused)" : " (running)";
        var lines = output().lines().toList();
        return lines.stream()
                .skip(Math.max(0, lines.size() - LINES_TOLD))
                .collect(Collectors.joining("\n", "--- " + label() + state + "\n", "\n"));
    }

    /** Returns the node's complete output, which includes the log unless that is written to stderr. */
    public String output() {
        try {
            return Files.exists(out) ? Files.readString(out, UTF_8) : "";
        } catch (IOException e) {
            return "cannot read " + out + ": " + e + "\n";
        }
    }

    /** Returns the node's output and log files, so that they can be preserved. */
    List<Path> logs() throws IOException {
        var all = new ArrayList<Path>();
        if (Files.exists(out)) {
            all.add(out);
        }
        if (Files.isDirectory(home.log())) {
            try (var files = Files.list(home.log())) {
                all.addAll(files.filter(Files::isRegularFile).toList());
            }
        }
        return all;
    }

    private NodeProcess started() {
        var running = process;
        if (running == null) {
            throw new IllegalStateException(label() + " was not started, so this test node has no process to control");
        }
        return running;
    }

    @Override
    public String toString() {
        return label();
    }
}
