/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.InstanceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node of a {@link LocalCluster}, with the means to run commands on it and to inject faults into it. */
public final class LocalNode extends ChildNode {
    private final NodeFaultLayers parts;
    private volatile @Nullable NodeProcess paused;

    LocalNode(InstanceDirectory home, String host, int portOffset, NodeFaultLayers parts, NodeCommands commands) {
        super(home, host, portOffset, commands);
        this.parts = parts;
    }

    @Override
    ProcessBuilder runner() {
        var runner = parts.inNamespace(super.runner());
        runner.environment().putAll(parts.environment());
        return runner;
    }

    /** A paused process would let the request time out. */
    @Override
    boolean passesHealthCheck(String page) {
        var stopped = paused;
        return (stopped == null || !stopped.isAlive()) && super.passesHealthCheck(page);
    }

    /** Returns the node's data directory. */
    public Path data() {
        return home.data();
    }

    /** Returns the directory that exists while the node has a replica of the given shard. */
    public Path replicaDirectory(int shard) {
        return data().resolve("shard-" + shard);
    }

    /** Suspends the process without warning, while time continues to pass. */
    public void pause() throws IOException {
        ProcessSignal.STOP.sendTo(pid());
        paused = started();
    }

    /** Resumes the process after a pause. */
    public void resume() throws IOException {
        ProcessSignal.CONT.sendTo(pid());
        paused = null;
    }

    /** Waits for the process to exit and returns its exit code. Fails if it does not exit in time. */
    public int awaitExit(Duration max) throws InterruptedException {
        return started()
                .awaitExit(max)
                .orElseThrow(() -> new ClusterFailure(
                        label() + " did not exit within " + max.toSeconds() + " s: " + recentOutput()));
    }

    /** Fails if the process has exited. */
    public void requireAlive() {
        if (!isAlive()) {
            throw new ClusterFailure(
                    label() + " exited unexpectedly with code " + exitCode().orElseThrow());
        }
    }

    /** Returns the IDs of the process and all its descendants. */
    Stream<Long> processes() {
        return ProcessHandle.of(pid()).stream()
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .map(ProcessHandle::pid);
    }

    /** Returns whether the node reports that it is the leader of the shard. Returns false if it does not respond. */
    public boolean isLeader(int shard) {
        return shard == 0 ? isLeader() : metricsIfLive().isLeader(shard);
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

    /** Returns the sum of all metric lines that start with the given prefix. */
    public double metric(String beginning) throws IOException {
        return metrics().sum(beginning);
    }

    /**
     * Runs a CLI command on the node's instance directory and waits for it to exit. The command runs in the node's
     * network namespace, so a partition affects it too.
     */
    public NodeCommandResult command(String... words) throws IOException, InterruptedException {
        return commands.execute(parts.inNamespace(commands.builder(home, List.of(words))));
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
}
