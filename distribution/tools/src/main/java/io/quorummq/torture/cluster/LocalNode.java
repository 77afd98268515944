/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.Home;
import io.quorummq.config.Port;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of the cluster: an instance directory, and the process that runs it, again and again. */
public final class LocalNode {
    private static final int ANSWER_MILLIS_MAX = 1000;
    /** The metrics of thousands of queues take a while on a busy machine. */
    private static final int METRICS_MILLIS_MAX = 15_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(30);
    private static final int LINES_TOLD = 20;
    private static final int LAG_ENTRIES_MAX = 100;

    private final Home home;
    private final String host;
    private final int portOffset;
    private final NodeParts parts;
    private final NodeCommands commands;
    private final Path out;
    private volatile @Nullable NodeProcess process;

    LocalNode(Home home, String host, int portOffset, NodeParts parts, NodeCommands commands) {
        this.home = home;
        this.host = host;
        this.portOffset = portOffset;
        this.parts = parts;
        this.commands = commands;
        this.out = home.directory().resolveSibling(label() + ".out");
    }

    /** As the cluster calls it: n1, n2 or n3. */
    public String label() {
        return home.directory().getFileName().toString();
    }

    /** Its instance directory. */
    public Path home() {
        return home.directory();
    }

    /** Where its messages are. */
    public Path data() {
        return home.data();
    }

    /** Starts the process and does not wait for anything. */
    public void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(label() + " is already running");
        }
        process = commands.run(home, host, parts, Redirect.appendTo(out.toFile()));
    }

    /** As {@code kill -9}; returns when the process is gone. */
    public void kill() {
        var running = process;
        if (running != null) {
            running.kill();
        }
    }

    /** As {@code kill}: asks it to stop, does not wait. */
    public void terminate() {
        started().terminate();
    }

    /** Stops it at once, without a warning: its clock goes on, it does not. */
    public void pause() throws IOException {
        started().pause();
    }

    /** Lets it go on, after a pause. */
    public void resume() throws IOException {
        started().resume();
    }

    /** Waits for the process to end; fails if it does not. Gives the exit code. */
    public int awaitEnd(Duration max) throws InterruptedException {
        return started()
                .awaitEnd(max)
                .orElseThrow(() ->
                        new ClusterFailure(label() + " did not exit within " + max.toSeconds() + " s: " + lastWords()));
    }

    /** As {@code kill}, and as {@code kill -9} if that takes too long. */
    public void stop() {
        if (!isAlive()) {
            return;
        }
        terminate();
        try {
            if (started().awaitEnd(STOP_MAX).isPresent()) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill();
    }

    /** Whether its process runs, or is paused. */
    public boolean isAlive() {
        var running = process;
        return running != null && running.isAlive();
    }

    /** Fails if its process has exited. */
    public void requireAlive() {
        if (!isAlive()) {
            throw new ClusterFailure(
                    label() + " exited unexpectedly with code " + exitCode().orElseThrow());
        }
    }

    /** The first line in which any of its processes reported an OutOfMemoryError. */
    public Optional<String> outOfMemoryError() {
        return said().lines()
                .filter(line -> line.contains(OutOfMemoryError.class.getName()))
                .findFirst();
    }

    /** Of the process that ended last; nothing while one runs. */
    public OptionalInt exitCode() {
        var ended = process;
        return ended == null ? OptionalInt.empty() : ended.exitCode();
    }

    /** Of its process, and of all that this has started. */
    Stream<Long> processes() {
        return started().pids();
    }

    /** Of its process. */
    public long pid() {
        return started().pid();
    }

    /** Whether it says that its broker is active; not so if it does not answer. */
    public boolean isLeader() {
        return isSo("leader");
    }

    /** Whether it says that it serves clients; not so if it does not answer. */
    public boolean isReady() {
        return isSo("ready");
    }

    /** Whether it leads, and its followers have nearly everything that it has. */
    public boolean isFollowedClosely() {
        try {
            return isLeader() && metric("quorummq_raft_lag_entries{") <= LAG_ENTRIES_MAX;
        } catch (IOException notYetOrDead) {
            return false;
        }
    }

    /** How far it is with its start, in words. */
    String stage() {
        if (!isAlive()) {
            return "has exited";
        }
        if (!isSo("live")) {
            return "starts";
        }
        if (isLeader()) {
            return isFollowedClosely() ? "leads" : "is the leader while the others catch up";
        }
        return isReady() ? "follows" : "is waiting for a leader";
    }

    private boolean isSo(String page) {
        if (!isAlive() || started().isPaused()) {
            return false;
        }
        try {
            return ask("/health/" + page, ANSWER_MILLIS_MAX).getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYetOrDead) {
            return false;
        }
    }

    /** The sum of all lines of its metrics that begin so. */
    public double metric(String beginning) throws IOException {
        try (var body = ask("/metrics", METRICS_MILLIS_MAX).getInputStream()) {
            return new String(body.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(beginning))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    private HttpURLConnection ask(String path, int readMillisMax) throws IOException {
        var url = URI.create("http://" + at(Port.ADMIN) + path).toURL();
        if (url.openConnection() instanceof HttpURLConnection connection) {
            connection.setConnectTimeout(ANSWER_MILLIS_MAX);
            connection.setReadTimeout(readMillisMax);
            return connection;
        }
        throw new IllegalStateException(url + " is not an HTTP URL");
    }

    /** Host and port of one of its endpoints. */
    public String at(Port port) {
        return host + ":" + (port.usual() + portOffset);
    }

    /** The same, for a socket. */
    public InetSocketAddress socketAddress(Port port) {
        return new InetSocketAddress(host, port.usual() + portOffset);
    }

    /** Runs one of the commands of its instance to its end, where the node is: cut off with it, if it is. */
    public Outcome command(String... words) throws IOException, InterruptedException {
        return commands.outcome(home, parts, List.of(words));
    }

    /** How it is connected to the others. */
    public NodeNetwork network() {
        return NodeParts.present(parts.network(), Need.NETWORK);
    }

    /** Where its data lie. */
    public NodeDisk disk() {
        return NodeParts.present(parts.disk(), Need.DISKS);
    }

    /** How it reaches its disk. */
    public NodeSync sync() {
        return NodeParts.present(parts.sync(), Need.SYNC);
    }

    /** What it takes for the time of day. */
    public NodeClock clock() {
        return NodeParts.present(parts.clock(), Need.CLOCK);
    }

    /** The end of what it printed, its log included unless that is shown, for whoever has to find out why something failed. */
    public String lastWords() {
        var state = !isAlive() ? " (exited: " + exitCode() + ")" : started().isPaused() ? " (paused)" : " (running)";
        var lines = said().lines().toList();
        return lines.stream()
                .skip(Math.max(0, lines.size() - LINES_TOLD))
                .collect(Collectors.joining("\n", "--- " + label() + state + "\n", "\n"));
    }

    /** All that it has printed, its log included unless that is shown. */
    public String said() {
        try {
            return Files.exists(out) ? Files.readString(out, UTF_8) : "";
        } catch (IOException e) {
            return "cannot read " + out + ": " + e + "\n";
        }
    }

    /** What it printed and logged, for keeping. */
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
            throw new IllegalStateException(label() + " was not started");
        }
        return running;
    }

    @Override
    public String toString() {
        return label();
    }
}
