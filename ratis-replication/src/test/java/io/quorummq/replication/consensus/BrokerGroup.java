/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.artemis.engine.EmbeddedArtemis;
import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.RecordingLeadershipHandler;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A group of nodes in this JVM whose leader runs the Artemis engine on the replicated files. */
public final class BrokerGroup implements AutoCloseable {
    private static final Duration ABANDON_MAX = Duration.ofSeconds(20);

    private final List<Node> nodes = new ArrayList<>();
    private final TestCluster cluster;

    public BrokerGroup(Path directory, int size) throws IOException {
        var holders = new HashMap<Integer, RecordingLeadershipHandler>();
        for (var i = 0; i < size; i++) {
            var node = new Node(directory.resolve("broker-" + i));
            nodes.add(node);
            holders.put(i, node);
        }
        cluster = new TestCluster(
                directory,
                size,
                size == 1 ? TestCluster.singleNodeSettings() : TestCluster.settings(),
                holders,
                i -> nodes.get(i).state);
        cluster.form();
    }

    /** Waits for a node whose engine is serving, and returns it. */
    public Node leader() {
        return of(cluster.leader());
    }

    public Node leaderOtherThan(Node old) {
        return of(cluster.leaderOtherThan(raftOf(old)));
    }

    /** Partitions a node from all others. */
    public void isolate(Node node) {
        cluster.isolate(raftOf(node));
    }

    public void heal() {
        cluster.heal();
    }

    /** Makes a node stop serving gracefully. Any node may be elected next. */
    public void resign(Node node) throws Exception {
        raftOf(node).raft.leaderRole().resign().get(60, TimeUnit.SECONDS);
    }

    /** Closes the Raft group on all nodes at once, and then reopens it on each. */
    public void restart() throws IOException {
        cluster.closeAll();
        for (var node : cluster.nodes) {
            node.raft.open(RaftMember.StartupMode.RESTART);
        }
    }

    public void transferLeadership(Node from, Node to) throws Exception {
        raftOf(from)
                .raft
                .leaderRole()
                .transferLeadership(raftOf(to).member.id(), Duration.ofSeconds(10))
                .get(60, TimeUnit.SECONDS);
    }

    public Node follower() {
        return of(cluster.othersThan(cluster.leader()).get(0));
    }

    private Node of(TestCluster.Node raft) {
        return nodes.get(cluster.nodes.indexOf(raft));
    }

    private TestCluster.Node raftOf(Node node) {
        return cluster.nodes.get(nodes.indexOf(node));
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** One node, with its files and, while it is the leader, its engine. */
    public static final class Node extends RecordingLeadershipHandler {
        private final EngineFixture fixture;
        private final StoreState state;
        private volatile @Nullable EmbeddedArtemis engine;
        private volatile @Nullable LeaderFiles files;

        private Node(Path directory) throws IOException {
            fixture = new EngineFixture(directory);
            state = new StoreState("0", new LocalDisk(directory.resolve("files")), StoreSettings.DEFAULT);
        }

        /** Returns the fixture through which clients connect to this node. */
        public EngineFixture clients() {
            return fixture;
        }

        /** Returns the node's engine while it is the leader. */
        public Optional<EmbeddedArtemis> engine() {
            return Optional.ofNullable(engine);
        }

        /** Returns the node's view of the files from its most recent leadership. */
        public LeaderFiles files() {
            var last = files;
            if (last == null) {
                throw new IllegalStateException("never led");
            }
            return last;
        }

        @Override
        public void becomeLeader(Leadership leadership) throws Exception {
            var view = new LeaderFiles(leadership, state.store());
            var starting = fixture.engine(view);
            starting.start();
            files = view;
            engine = starting;
            super.becomeLeader(leadership);
        }

        @Override
        public void prepareToStepDown(Leadership leadership) throws Exception {
            engine().orElseThrow().close();
            engine = null;
            super.prepareToStepDown(leadership);
        }

        @Override
        public void loseLeadership(Leadership leadership) throws Exception {
            engine().orElseThrow().abandon(ABANDON_MAX);
            engine = null;
            super.loseLeadership(leadership);
        }
    }
}
