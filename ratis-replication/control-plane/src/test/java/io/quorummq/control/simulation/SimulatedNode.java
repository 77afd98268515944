/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.membership.NodeIdentity;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A machine: what its disk holds, the faults that it has, and its process if one is running. */
final class SimulatedNode implements NodeIdentity {
    static final Path DATA = Path.of("/data");

    final Map<String, String> texts = new TreeMap<>();
    final SortedMap<Path, MemoryDisk> directories = new TreeMap<>();
    final Map<Integer, RaftStorage> raftLogs = new TreeMap<>();
    final Map<Path, RaftStorage> abandonedLogs = new TreeMap<>();
    private final SimulatedCluster cluster;
    private final Member member;
    private @Nullable SimulatedProcess process;
    private boolean isDiskFull;
    private Duration applyDelay = Duration.ZERO;
    private long lostAt = -1;
    private long missedAt = -1;

    SimulatedNode(SimulatedCluster cluster, String label) {
        this.cluster = cluster;
        member = new Member(cluster.loop.newId(), label, label, 7000);
    }

    Optional<SimulatedProcess> process() {
        return Optional.ofNullable(process);
    }

    /** Starts a process unless one is running or the machine is lost. */
    void start() {
        if (process == null && !isLost()) {
            cluster.loop.trace(label() + " starts");
            process = new SimulatedProcess(cluster, this);
            process.start();
        }
    }

    void crash() {
        process().ifPresent(running -> {
            cluster.loop.trace(label() + " ends");
            process = null;
            running.kill();
        });
    }

    /** Ends the process for good. */
    void lose() {
        lostAt = cluster.loop.now();
        crash();
    }

    boolean isLost() {
        return lostAt >= 0;
    }

    boolean hasBeenLostFor(Duration time) {
        return isLost() && cluster.loop.now() - lostAt >= time.toNanos();
    }

    /** Records that a leader has reported one of this node's replicas as silent. */
    void missed() {
        missedAt = cluster.loop.now();
    }

    boolean wasMissedWithin(Duration time) {
        return missedAt >= 0 && cluster.loop.now() - missedAt < time.toNanos();
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    /** Returns how much later than usual this node's followers apply their logs. */
    Duration applyDelay() {
        return applyDelay;
    }

    void setApplyDelay(Duration delay) {
        applyDelay = delay;
    }

    @Override
    public String label() {
        return member.label();
    }

    @Override
    public Optional<UUID> uuid() {
        return Optional.of(member.id());
    }

    @Override
    public Member self() {
        return member;
    }

    @Override
    public Map<String, NodeAddress> others() {
        var others = new TreeMap<String, NodeAddress>();
        initialMembers().forEach(node -> others.put(node.label(), node.peerAddress()));
        others.remove(label());
        return others;
    }

    @Override
    public List<Member> initialMembers() {
        return cluster.nodes.stream().map(SimulatedNode::self).toList();
    }

    @Override
    public String toString() {
        return label();
    }
}
