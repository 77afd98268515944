/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.LinkClient;
import io.quorummq.replication.peer.LinkTransport;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceBlockingStub;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Sends Raft requests to a real node on behalf of mock peers. Each call blocks, and any number may run at once. */
final class PeerRequests implements AutoCloseable {
    private static final long REPLY_SECONDS_MAX = TestCluster.PATIENCE.toSeconds();

    private final TestCluster.Node node;
    private final ManagedChannel channel;
    private final LinkTransport links;
    private final Queue<LinkClient> idleLinks = new ConcurrentLinkedQueue<>();
    private final AtomicLong calls = new AtomicLong();

    enum Transport {
        GRPC,
        LINK
    }

    /**
     * An append request with the entries of {@code log} after {@code previous}, or a heartbeat if there are none.
     *
     * @param previous null for a heartbeat that names no previous entry
     */
    record Append(Member leader, long term, ModelEntry previous, ModelEntry log, long commitIndex) {
        boolean hasEntries() {
            return previous != null && previous != log;
        }

        @Override
        public String toString() {
            return "term " + term + ", after " + previous + (hasEntries() ? " up to " + log : "") + ", commit "
                    + commitIndex;
        }
    }

    PeerRequests(TestCluster.Node node) throws IOException {
        this.node = node;
        channel = FakeLeaderRequests.channelTo(node);
        links = LinkTransport.of(new PeerPort(node.services, null).raftParameters(node.member.id()));
    }

    AppendEntriesReplyProto append(Transport transport, Append append) throws IOException {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(append.leader()))
                .setLeaderTerm(append.term())
                .setLeaderCommit(append.commitIndex());
        if (append.previous() != null && append.previous().index() >= 0) {
            request.setPreviousLog(append.previous().termIndex());
        }
        if (append.hasEntries()) {
            append.log().entriesAfter(append.previous()).forEach(entry -> request.addEntries(entry.toProto()));
        }
        return transport == Transport.LINK
                ? overLink(request.build())
                : overStream(streams()::appendEntries, request.build());
    }

    RequestVoteReplyProto vote(Member candidate, long term, ModelEntry log) throws IOException {
        var request = voteRequest(candidate, term, log).build();
        return unary(() -> blocking().requestVote(request));
    }

    RequestVoteReplyProto preVote(Member candidate, long term, ModelEntry log) throws IOException {
        var request = voteRequest(candidate, term, log).setPreVote(true).build();
        return unary(() -> blocking().requestVote(request));
    }

    private RequestVoteRequestProto.Builder voteRequest(Member candidate, long term, ModelEntry log) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(log.termIndex());
    }

    /** Asks the node to become a candidate, as in a leadership transfer, and returns whether it did. */
    boolean startElection(Member leader, ModelEntry log) throws IOException {
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(leader))
                .setLeaderLastEntry(log.termIndex())
                .build();
        return unary(() -> blocking().startLeaderElection(request))
                .getServerReply()
                .getSuccess();
    }

    /**
     * Sends a snapshot notice.
     *
     * @param configuration null for a notice without a configuration
     */
    InstallSnapshotReplyProto notifySnapshot(Member leader, long term, long firstIndexInLog, ModelEntry configuration)
            throws IOException {
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(leader))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(
                                TermIndexProto.newBuilder().setTerm(term).setIndex(firstIndexInLog)));
        if (configuration != null) {
            // Ratis sends the configuration without its term.
            request.setLastRaftConfigurationLogEntryProto(
                    configuration.toProto().toBuilder().clearTerm());
        }
        return overStream(streams()::installSnapshot, request.build());
    }

    private RaftRpcRequestProto.Builder header(Member sender) {
        return FakeLeaderRequests.header(sender, node).setCallId(calls.incrementAndGet());
    }

    private AppendEntriesReplyProto overLink(AppendEntriesRequestProto request) throws IOException {
        var idle = idleLinks.poll();
        var link = idle == null ? links.to(NodeAddress.of(node.member.address())) : idle;
        try {
            if (idle == null) {
                link.connect(TestCluster.PATIENCE);
            }
            link.send(request);
            var reply = AppendEntriesReplyProto.parseFrom(link.receive());
            idleLinks.add(link);
            return reply;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    private static <Q, A> A overStream(Function<StreamObserver<A>, StreamObserver<Q>> method, Q request)
            throws IOException {
        var reply = new CompletableFuture<A>();
        var requests = method.apply(new StreamObserver<>() {
            @Override
            public void onNext(A value) {
                reply.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                reply.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                reply.completeExceptionally(new IOException("the stream ended without a reply"));
            }
        });
        requests.onNext(request);
        try {
            return reply.join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause());
        } finally {
            requests.onCompleted();
        }
    }

    private static <A> A unary(Supplier<A> call) throws IOException {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            throw new IOException(e);
        }
    }

    private RaftServerProtocolServiceBlockingStub blocking() {
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private RaftServerProtocolServiceStub streams() {
        return RaftServerProtocolServiceGrpc.newStub(channel).withDeadlineAfter(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        idleLinks.forEach(LinkClient::close);
    }
}
