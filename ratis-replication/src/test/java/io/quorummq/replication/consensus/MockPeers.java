/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.consensus.PeerRequests.Append;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * Simulates four peers of one real node. They form a majority without it, so they can elect leaders and commit entries
 * at will. They obey Raft: a term has at most one leader, whose log contains every committed entry. They may elect the
 * real node, but never acknowledge its entries.
 */
final class MockPeers implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int VOTE_DELAY_NANOS_MAX = 3_000_000;

    private final long seed;

    /** A dedicated event loop. The node blocks gRPC's shared threads while an append waits for an election to end. */
    private final EventLoopGroup network = new NioEventLoopGroup(1);

    private final Server server;
    private final List<Member> peers;
    private final List<Member> permanentMembers = new ArrayList<>();
    private final ModelEntry emptyLog;
    private final RaftSafetyChecker checker;
    private final Semaphore appendsFromNode = new Semaphore(0);
    private final AtomicLong candidacies = new AtomicLong();
    private final AtomicLong ignoredVoteRequests = new AtomicLong();
    private volatile boolean ignoresVoteRequests;
    private ModelEntry committed;
    private long highestTerm;
    private long termWonByNode;

    MockPeers(Member node, long seed) throws IOException {
        this.seed = seed;
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getByName(HOST), 0))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(network)
                .workerEventLoopGroup(network)
                .addService(new Service())
                .build()
                .start();
        peers = IntStream.rangeClosed(2, 5).mapToObj(this::newMember).toList();
        permanentMembers.add(node);
        permanentMembers.addAll(peers);
        emptyLog = ModelEntry.emptyLog(List.copyOf(permanentMembers));
        committed = emptyLog;
        checker = new RaftSafetyChecker(emptyLog);
    }

    private Member newMember(int number) {
        return new Member(UUID.randomUUID(), "n" + number, HOST, server.getPort());
    }

    RaftSafetyChecker checker() {
        return checker;
    }

    ModelEntry emptyLog() {
        return emptyLog;
    }

    List<Member> peers() {
        return peers;
    }

    /** Returns the number of vote requests that the node has sent, not counting pre-votes. */
    long candidacies() {
        return candidacies.get();
    }

    /** Ignores all further vote requests, so that the node stays a candidate until each of its elections times out. */
    void ignoreVoteRequests() {
        ignoresVoteRequests = true;
    }

    long ignoredVoteRequests() {
        return ignoredVoteRequests.get();
    }

    /** Returns a term without a leader that the node cannot win from now on. It may already be a candidate in it. */
    synchronized long nextTerm(long nodeTerm) {
        highestTerm = Math.max(highestTerm + 1, nodeTerm);
        return highestTerm;
    }

    /** Elects a peer with the preferred log, or with the committed log if the preferred one lacks committed entries. */
    synchronized Leader elect(Member peer, long nodeTerm, ModelEntry preferredLog) {
        return new Leader(peer, nextTerm(nodeTerm), preferredLog.contains(committed) ? preferredLog : committed);
    }

    /** Waits until the node sends an append as the leader, and returns whether it did in time. */
    boolean awaitAppendFromNode(long millisMax) throws InterruptedException {
        appendsFromNode.drainPermits();
        return appendsFromNode.tryAcquire(millisMax, TimeUnit.MILLISECONDS);
    }

    private synchronized boolean voteForNode(long term, ModelEntry log, boolean willing) {
        candidacies.incrementAndGet();
        checker.voted(term, "itself", log);
        if (willing && term > highestTerm && log.contains(committed)) {
            highestTerm = term;
            termWonByNode = term;
            checker.elected(term);
            // A Ratis leader starts its term with a configuration entry.
            checker.written(log.appendConfiguration(term, log.members()));
        }
        return term == termWonByNode;
    }

    @Override
    public void close() {
        server.shutdownNow();
        var unused = network.shutdownGracefully();
    }

    /** A mock peer during and after the term in which it is the leader. */
    final class Leader {
        private final Member member;
        private final long term;
        private ModelEntry log;
        private long commitIndex = committed.index();

        private Leader(Member member, long term, ModelEntry log) {
            this.member = member;
            this.term = term;
            this.log = log;
        }

        Member member() {
            return member;
        }

        long term() {
            return term;
        }

        ModelEntry log() {
            return log;
        }

        boolean isDeposed() {
            synchronized (MockPeers.this) {
                return term < highestTerm;
            }
        }

        ModelEntry write() {
            log = checker.written(log.append(term));
            return log;
        }

        /** Adds a sixth member, or removes it. */
        ModelEntry changeMembers() {
            var members = new ArrayList<>(permanentMembers);
            if (log.members().equals(permanentMembers)) {
                members.add(newMember(6));
            }
            log = checker.written(log.appendConfiguration(term, members));
            return log;
        }

        /** Commits the whole log, if Raft allows it. */
        void commit() {
            synchronized (MockPeers.this) {
                if (!isDeposed() && log.term() == term) {
                    committed = log;
                    commitIndex = log.index();
                    checker.committed(log);
                }
            }
        }

        /** Returns the configuration for a snapshot notice: null unless this leader has written and committed its latest one. */
        ModelEntry ownConfiguration() {
            var configuration = log.configuration();
            return configuration.term() == term && configuration.index() <= commitIndex ? configuration : null;
        }

        Append entriesAfter(ModelEntry previous) {
            return new Append(member, term, previous, log, commitIndex);
        }

        /**
         * Returns a heartbeat.
         *
         * @param previous null for a heartbeat that names no previous entry
         */
        Append heartbeat(ModelEntry previous) {
            return new Append(member, term, previous, previous, commitIndex);
        }
    }

    /** Receives the requests that the node sends to any of the peers. */
    private final class Service extends RaftServerProtocolServiceImplBase {
        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
            if (ignoresVoteRequests) {
                ignoredVoteRequests.incrementAndGet();
                return;
            }
            var term = request.getCandidateTerm();
            var random = new SplittableRandom(seed + term);
            var willing = random.nextInt(4) > 0;
            LockSupport.parkNanos(random.nextInt(VOTE_DELAY_NANOS_MAX));
            var granted = request.getPreVote()
                    ? willing
                    : voteForNode(
                            term, checker.logEndingAt(ModelEntry.positionOf(request.getCandidateLastEntry())), willing);
            var header = request.getServerRequest();
            replies.onNext(RequestVoteReplyProto.newBuilder()
                    .setServerReply(RaftRpcReplyProto.newBuilder()
                            .setRequestorId(header.getRequestorId())
                            .setReplyId(header.getReplyId())
                            .setRaftGroupId(header.getRaftGroupId())
                            .setSuccess(granted))
                    .setTerm(term)
                    .build());
            replies.onCompleted();
        }

        @Override
        public StreamObserver<AppendEntriesRequestProto> appendEntries(
                StreamObserver<AppendEntriesReplyProto> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(AppendEntriesRequestProto request) {
                    checker.led(request.getLeaderTerm());
                    appendsFromNode.release();
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    replies.onCompleted();
                }
            };
        }
    }
}
