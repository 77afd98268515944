/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis.defect;

import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * A Ratis server without our workarounds, to which a test sends the requests of the other members directly. It is the
 * member {@code self} of the group {@code self, a, b}, and starts no election unless its properties are changed.
 */
final class PlainServer implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(30);
    static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    private static final ClientId CLIENT = ClientId.randomId();

    final RaftProperties properties = new RaftProperties();

    /** While this is incomplete, the log worker stops before each fsync. */
    volatile CompletableFuture<Void> flush = CompletableFuture.completedFuture(null);

    /** While this is incomplete, the log worker stops before it finishes a truncation. */
    volatile CompletableFuture<Void> truncation = CompletableFuture.completedFuture(null);

    /** The snapshot that the state machine has at the next start, or null. */
    SnapshotInfo snapshot;

    private final RaftPeer self;
    private RaftServer server;

    PlainServer(Path directory, String name) {
        var port = FreePort.next();
        self = RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:" + port).build();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve(name).toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        Rpc.setTimeoutMin(properties, TimeDuration.valueOf(10, TimeUnit.MINUTES));
        Rpc.setTimeoutMax(properties, TimeDuration.valueOf(11, TimeUnit.MINUTES));
        Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.Appender.setInstallSnapshotEnabled(properties, false);
    }

    /** Starts or restarts the server as a member of the usual group. */
    void start() throws IOException {
        startWith(List.of(peer("a"), peer("b")));
    }

    /** Starts or restarts the server with the given other members. */
    void startWith(List<RaftPeer> others) throws IOException {
        close();
        server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(
                        GROUP, Stream.concat(Stream.of(self), others.stream()).toList()))
                .setStateMachine(new ControlledStateMachine())
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        server.start();
    }

    /** Makes the server start an election soon after its next start. */
    void campaignAtStart() {
        Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
        Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(300, TimeUnit.MILLISECONDS));
    }

    RaftPeer self() {
        return self;
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() throws IOException {
        return server.getDivision(GROUP);
    }

    RaftLog log() throws IOException {
        return division().getRaftLog();
    }

    List<String> members() throws IOException {
        return division().getRaftConf().getCurrentPeers().stream()
                .map(peer -> peer.getId().toString())
                .toList();
    }

    /** Sends entries, or a heartbeat, from leader {@code a}. The previous entry is null at the start of the log. */
    CompletableFuture<AppendEntriesReplyProto> append(long term, LogEntryProto previous, LogEntryProto... entries)
            throws IOException {
        return server.appendEntriesAsync(
                request(term, previous).addAllEntries(List.of(entries)).build());
    }

    /** Sends a heartbeat with a commit index from leader {@code a}, and waits for the reply. */
    void commit(long term, LogEntryProto previous, long index) throws IOException {
        server.appendEntries(request(term, previous).setLeaderCommit(index).build());
    }

    /** Tells the server that the log of leader {@code a} starts at an index. Index 0 starts no transfer. */
    InstallSnapshotResult notice(long term, long firstIndex, LogEntryProto configuration) throws IOException {
        return server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(header("a"))
                        .setLeaderTerm(term)
                        .setNotification(NotificationProto.newBuilder()
                                .setFirstAvailableTermIndex(
                                        TermIndex.valueOf(term, firstIndex).toProto()))
                        .setLastRaftConfigurationLogEntryProto(configuration)
                        .build())
                .getResult();
    }

    /** Returns whether the server votes for candidate {@code b}, whose log is empty. */
    boolean votesForEmptyLog(long term) throws IOException {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header("b"))
                .setCandidateTerm(term);
        return server.requestVote(request.build()).getServerReply().getSuccess();
    }

    @Override
    public void close() throws IOException {
        flush.complete(null);
        truncation.complete(null);
        if (server != null) {
            server.close();
            server = null;
        }
    }

    static LogEntryProto entry(long term, long index) {
        var data = StateMachineLogEntryProto.newBuilder()
                .setClientId(CLIENT.toByteString())
                .setCallId(term << 32 | index);
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(data)
                .build();
    }

    /** Returns an entry that adds one member to the usual group. */
    static LogEntryProto configuration(long term, long index, String added) {
        var peers = Stream.of("self", "a", "b", added).map(PlainServer::peer).toList();
        var members = RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build();
    }

    /** Returns a member without an endpoint, which a follower never calls. */
    private static RaftPeer peer(String name) {
        return RaftPeer.newBuilder().setId(name).build();
    }

    private AppendEntriesRequestProto.Builder request(long term, LogEntryProto previous) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header("a"))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        return previous == null
                ? request
                : request.setPreviousLog(TermIndex.valueOf(previous).toProto());
    }

    private RaftRpcRequestProto.Builder header(String sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
                .setReplyId(self.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
    }

    /** The log worker calls {@code flush} and {@code truncate} as part of its own operations, and waits for them. */
    private final class ControlledStateMachine extends BaseStateMachine {
        private final SnapshotInfo latest = snapshot;

        @Override
        public CompletableFuture<Void> flush(long index) {
            return flush;
        }

        @Override
        public CompletableFuture<Void> truncate(long index) {
            return truncation;
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            return latest;
        }

        /** A transfer never ends, and the notice for a new member needs none. */
        @Override
        public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex first) {
            return first.getIndex() == 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        }
    }
}
