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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One node of a {@link ChildCluster}: an instance directory and the process that runs it, which can be restarted repeatedly. */
public class ChildNode {
    private static final int ANSWER_MILLIS_MAX = 1000;
    /** Scraping the metrics of thousands of queues is slow on a busy machine. */
    private static final int METRICS_MILLIS_MAX = 15_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(30);
    private static final int LINES_TOLD = 20;

    final InstanceDirectory home;
    final NodeCommands commands;
    final Path out;
    private final String host;
    private final int portOffset;
    private volatile @Nullable NodeProcess process;

    ChildNode(InstanceDirectory home, String host, int portOffset, NodeCommands commands) {
        this.home = home;
        this.host = host;
        this.portOffset = portOffset;
        this.commands = commands;
        this.out = home.directory().resolveSibling(home.directory().getFileName() + ".out");
    }

    /** Returns the node's name in the cluster, such as n1, n2 or n3. */
    public String label() {
        return home.directory().getFileName().toString();
    }

    /** Returns the node's instance directory. */
    public Path home() {
        return home.directory();
    }

    /** Starts the process without waiting for it to become ready. */
    public void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException("cannot start the test node: " + label() + " is already running");
        }
        process = commands.run(runner(), Redirect.appendTo(out.toFile()));
    }

    /** Returns the process that runs the node, before it is started. */
    ProcessBuilder runner() {
        return commands.runner(home, host);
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

    /** Returns the exit code of the most recent process, or empty while it is running. */
    public OptionalInt exitCode() {
        var ended = process;
        return ended == null ? OptionalInt.empty() : ended.exitCode();
    }

    /** Returns the ID of the process. */
    public long pid() {
        return started().pid();
    }

    /** Returns whether the node reports an active broker on shard 0. Returns false if it does not respond. */
    public boolean isLeader() {
        return passesHealthCheck("leader");
    }

    /** Returns whether the node reports that it is ready for clients. Returns false if it does not respond. */
    public boolean isReady() {
        return passesHealthCheck("ready");
    }

    /** Returns whether the node is the leader of shard 0 and its followers have nearly caught up. */
    public boolean isLeaderWithFollowersInSync() {
        return isLeader() && metricsIfLive().isLeaderWithFollowersInSync(0);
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

    boolean passesHealthCheck(String page) {
        if (!isAlive()) {
            return false;
        }
        try {
            return adminRequest("/health/" + page, ANSWER_MILLIS_MAX).getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYetOrDead) {
            return false;
        }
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
     * Returns the last lines of the node's output, for diagnosing failures. The output includes the log, unless that is
     * written to stderr.
     */
    public String recentOutput() {
        var state = !isAlive() ? " (exited: " + exitCode() + ")" : " (running)";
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

    NodeProcess started() {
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
