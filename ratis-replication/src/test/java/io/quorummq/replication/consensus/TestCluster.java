/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.awaitility.Awaitility.await;

import io.quorummq.replication.FreePort;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.RecordingLeadershipHandler;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.TlsFiles;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.state.MemoryState;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A cluster of Raft nodes in this JVM that communicate over real loopback sockets and can be partitioned. */
public final class TestCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The free disk space below which a node would reject producers. */
    public static final long MIN_FREE_BYTES = 256L << 20;

    private static final List<String> INCOMING =
            List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote", "RaftServerImpl.startLeaderElection");

    /**
     * The partitioned nodes of all clusters. The set is static because Ratis has a single injection point for the whole
     * JVM.
     */
    private static final Set<String> CUT = ConcurrentHashMap.newKeySet();

    static {
        // Other test classes share this JVM, and an uncaught exception in one of their threads must not fail this test.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        for (var point : INCOMING) {
            CodeInjectionForTesting.put(point, (local, remote, args) -> {
                if (CUT.contains(local.toString()) || (remote != null && CUT.contains(remote.toString()))) {
                    throw new IllegalStateException("the network between " + remote + " and " + local + " is cut");
                }
                return false;
            });
        }
    }

    public final List<Node> nodes = new ArrayList<>();
    private final Path directory;
    private final RaftSettings settings;
    private final ShardId shard = new ShardId("0", UUID.randomUUID());

    /** One node, with its state, its recorded halts and the events of its leadership handler. */
    public static final class Node {
        public final Member member;
        public final MemoryState state = new MemoryState();
        public final RecordingLeadershipHandler handler;
        public final List<String> halts = new CopyOnWriteArrayList<>();
        public final List<@Nullable Throwable> haltCauses = new CopyOnWriteArrayList<>();
        public final Path data;
        public final ShardId shard;
        public final PeerServiceRegistry services;
        public final GrpcPeerClient calls;
        public final ClusterClock clock;
        public final RaftMember raft;
        /** How far the node's wall clock is ahead of this machine's. */
        public volatile Duration wallAhead = Duration.ZERO;
        /** The free disk space that the node sees. */
        public volatile long freeBytes = Long.MAX_VALUE;

        Node(
                ShardId shard,
                Member member,
                List<Member> members,
                Path data,
                RaftSettings settings,
                RecordingLeadershipHandler handler,
                @Nullable ReplicatedState other,
                @Nullable TlsFiles tls) {
            this.member = member;
            this.data = data;
            this.shard = shard;
            this.handler = handler;
            services = new PeerServiceRegistry(shard.groupId(), ForkJoinPool.commonPool());
            calls = new GrpcPeerClient(shard.groupId(), tls, ForkJoinPool.commonPool());
            clock = new ClusterClock(() -> InstantSource.system().instant().plus(wallAhead), System::nanoTime);
            raft = new RaftMember(
                    context(settings, tls), shard, members, other == null ? state : other, clock, handler);
        }

        /** Creates a member with a new UUID in the process of a discarded one. */
        private Node(Node old, RaftSettings settings, ReplicatedState files) {
            member = new Member(UUID.randomUUID(), old.member.label(), old.member.host(), old.member.port());
            data = old.data;
            shard = old.shard;
            handler = old.handler;
            services = old.services;
            calls = old.calls;
            clock = old.clock;
            raft = new RaftMember(context(settings, null), shard, List.of(), files, clock, handler);
        }

        private LocalNodeContext context(RaftSettings settings, @Nullable TlsFiles tls) {
            return new LocalNodeContext(
                    member,
                    data,
                    new DiskSpace(() -> freeBytes, MIN_FREE_BYTES),
                    settings,
                    new PeerPort(services, tls),
                    calls,
                    System::nanoTime,
                    (code, reason, cause) -> {
                        haltCauses.add(cause);
                        halts.add(code + " " + reason);
                    });
        }

        public Optional<Leadership> leadership() {
            return raft.isOpen() ? raft.leaderRole().leadership() : Optional.empty();
        }

        public Path log() {
            return shard.raftDirectory(data).resolve(shard.groupId().toString()).resolve("current");
        }

        @Override
        public String toString() {
            return member.label();
        }
    }

    public TestCluster(Path directory, int size, RaftSettings settings) throws IOException {
        this(directory, size, settings, Map.of());
    }

    public TestCluster(
            Path directory, int size, RaftSettings settings, Map<Integer, RecordingLeadershipHandler> holders)
            throws IOException {
        this(directory, size, settings, holders, node -> null);
    }

    /**
     * Creates a cluster with custom states.
     *
     * @param states supplies, by node number, a state to use instead of the in-memory one
     */
    public TestCluster(
            Path directory,
            int size,
            RaftSettings settings,
            Map<Integer, RecordingLeadershipHandler> holders,
            IntFunction<@Nullable ReplicatedState> states)
            throws IOException {
        this(directory, size, settings, holders, states, node -> null);
    }

    /**
     * Creates a cluster with custom states and TLS.
     *
     * @param tls supplies the TLS files by node number, or null for unencrypted connections
     */
    public TestCluster(
            Path directory,
            int size,
            RaftSettings settings,
            Map<Integer, RecordingLeadershipHandler> holders,
            IntFunction<@Nullable ReplicatedState> states,
            IntFunction<@Nullable TlsFiles> tls)
            throws IOException {
        this.directory = directory;
        this.settings = settings;
        var members = new ArrayList<Member>();
        for (var i = 1; i <= size; i++) {
            members.add(new Member(UUID.randomUUID(), "n" + i, "127.0.0.1", FreePort.next()));
        }
        for (var member : members) {
            nodes.add(new Node(
                    shard,
                    member,
                    members,
                    directory.resolve(member.label()),
                    settings,
                    holders.getOrDefault(nodes.size(), new RecordingLeadershipHandler()),
                    states.apply(nodes.size()),
                    tls.apply(nodes.size())));
        }
    }

    /** Returns settings with small log segments and with timeouts that work on a loaded machine. */
    public static RaftSettings settings() {
        return TestRaftSettings.withLog(
                RaftSettings.defaults().withElectionTimeouts(Duration.ofMillis(600), Duration.ofMillis(1200)),
                64 << 10,
                8 << 10,
                0,
                1L << 30);
    }

    /** Returns settings with short timeouts, for a single node that no other node can depose. */
    public static RaftSettings singleNodeSettings() {
        return settings().withElectionTimeouts(Duration.ofMillis(50), Duration.ofMillis(100));
    }

    public TestCluster form() throws IOException {
        for (var node : nodes) {
            node.raft.open(RaftMember.StartupMode.FIRST_START);
        }
        return this;
    }

    /** Starts an additional node with an empty directory, which waits to be admitted. */
    public Node joining(String label, @Nullable ReplicatedState state) throws IOException {
        var node = addClosed(label, state);
        node.raft.open(RaftMember.StartupMode.JOINING);
        return node;
    }

    /** Creates an additional node with an empty directory, without opening it. */
    public Node addClosed(String label, @Nullable ReplicatedState state) throws IOException {
        var member = new Member(UUID.randomUUID(), label, "127.0.0.1", FreePort.next());
        var node = new Node(
                shard,
                member,
                List.of(),
                directory.resolve(member.id().toString()),
                settings,
                new RecordingLeadershipHandler(),
                state,
                null);
        nodes.add(node);
        return node;
    }

    /** Replaces a discarded node with a closed one that has a new UUID, but the same port, services and clock. */
    public Node successorOf(Node discarded, ReplicatedState state) {
        var node = new Node(discarded, settings, state);
        nodes.set(nodes.indexOf(discarded), node);
        return node;
    }

    /**
     * Closes a node and recreates it on the same directory, as a new process would, with its wall clock ahead by the
     * given amount.
     */
    public Node restarted(Node old, Duration wallAhead) throws IOException {
        old.raft.close();
        old.calls.close();
        var node = new Node(
                shard, old.member, List.of(), old.data, settings, new RecordingLeadershipHandler(), null, null);
        node.wallAhead = wallAhead;
        nodes.set(nodes.indexOf(old), node);
        return node;
    }

    /** Makes the leader add one member and remove one. Either may be null. */
    public void changeMembers(@Nullable Node comes, @Nullable Node goes) throws Exception {
        var membership = leader().raft.membership();
        var now = membership.members();
        var next = new ArrayList<>(now);
        if (goes != null) {
            next.remove(goes.member);
        }
        if (comes != null) {
            next.add(comes.member);
        }
        // Wait longer than the timeout for an unresponsive new member.
        membership.change(now, next).get(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits for a node that is the leader and is serving, and returns it. */
    public Node leader() {
        return await().atMost(PATIENCE)
                .until(this::leaderNow, Optional::isPresent)
                .orElseThrow();
    }

    public Node leaderOtherThan(Node old) {
        return await().atMost(PATIENCE)
                .until(() -> leaderNow().filter(node -> node != old), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Node> leaderNow() {
        return nodes.stream().filter(node -> node.leadership().isPresent()).findFirst();
    }

    public List<Node> othersThan(Node one) {
        return nodes.stream().filter(node -> node != one).toList();
    }

    /** Partitions a node from all others, in both directions. */
    public void isolate(Node node) {
        CUT.add(node.member.id().toString());
    }

    public void heal() {
        nodes.forEach(node -> CUT.remove(node.member.id().toString()));
    }

    /** Closes all nodes in parallel, because Ratis takes up to a second for each. */
    public void closeAll() {
        nodes.parallelStream().forEach(node -> {
            try {
                node.raft.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Blocks a node's thread until the test releases the latch. */
    public static void awaitLatch(CountDownLatch latch) {
        try {
            if (!latch.await(60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the test did not go on");
            }
        } catch (InterruptedException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }

    @Override
    public void close() {
        closeAll();
        nodes.forEach(node -> node.calls.close());
    }
}
