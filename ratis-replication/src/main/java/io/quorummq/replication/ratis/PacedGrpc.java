/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.replication.peer.Links;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Ratis' gRPC, with six changes. A follower with which all is well gets its entries by a {@link FollowerLink}.
 * The thread that sends to a follower wakes only when there is something to send. Incoming requests
 * pass through a {@link GuardedServer}. A follower that waits for an installation is told so a few times a second;
 * Ratis 3.3.0 tells it as often as its answers come back, hundreds of times a second for as long as the installation takes. A follower
 * whose files end where the log begins needs no installation. And one that has another node's files is given the log behind them,
 * though it had acknowledged more log than it has now. Without the last two a follower stays behind for good.
 */
public final class PacedGrpc implements RpcType {
    /** Ratis makes one from the class's name. */
    public PacedGrpc() {}

    @Override
    public String name() {
        return PacedGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    /** Returns the {@link GuardedServer} of a server that uses this transport, for Raft requests that a node sends to itself. */
    public static RaftServer guarded(RaftServer server) {
        return Objects.requireNonNull(((Factory) server.getFactory()).guarded);
    }

    private static final class Factory extends GrpcFactory {
        private final Parameters parameters;
        private volatile @Nullable RaftServer guarded;

        Factory(Parameters parameters) {
            super(parameters);
            this.parameters = parameters;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            var receiver = GuardedServer.of(server);
            guarded = receiver;
            Links.of(parameters).serve(frame -> receiver.appendEntriesAsync(requestTo(server, frame)));
            return super.newRaftServerRpc(receiver);
        }

        private static AppendEntriesRequestProto requestTo(RaftServer server, byte[] frame) throws IOException {
            var in = UnsafeByteOperations.unsafeWrap(frame).newCodedInput();
            in.enableAliasing(true);
            var request = AppendEntriesRequestProto.parseFrom(in);
            // else this node would answer for a lost member that had its address
            if (!request.getServerRequest().getReplyId().equals(server.getId().toByteString())) {
                throw new IOException("received entries that are not addressed to member " + server.getId());
            }
            return request;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new Appender(server, state, follower, parameters);
        }
    }

    private static final class Appender extends GrpcLogAppender {
        private static final long NOTICE_MILLIS_MAX = 500;

        /** Neither new entries nor the follower's answers end the wait: there is nothing that it could be sent. */
        private final AwaitForSignal never = new AwaitForSignal("waiting for an installation") {
            @Override
            public void signal() {
                // see above
            }
        };

        private final FollowerLink link;
        private final AwaitForSignal something;

        private volatile boolean askedForNewest;

        private final int followersWaitMillisMin;

        Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower, Parameters parameters) {
            super(server, state, follower);
            link = new FollowerLink(
                    this, Links.of(parameters), parameters.getNonNull(FollowerLag.class.getName(), FollowerLag.class));
            something = new SomethingToSend(this, link);
            followersWaitMillisMin = RaftServerConfigKeys.Rpc.timeoutMin(
                            server.getRaftServer().getProperties())
                    .toIntExact(TimeUnit.MILLISECONDS);
        }

        @Override
        public void notifyLogAppender() {
            if (!link.appended()) {
                super.notifyLogAppender();
            }
        }

        /** Ratis alone can take back that wish, which only the ways of reading that are not used here have. */
        @Override
        public void triggerHeartbeat() {
            super.triggerHeartbeat();
            link.close();
        }

        @Override
        public CompletableFuture<LifeCycle.State> stopAsync() {
            var stopped = super.stopAsync();
            link.close();
            return stopped;
        }

        /** As often as it was configured: the follower need not wait as long as this leader does at the moment. */
        @Override
        public long getHeartbeatWaitTimeMs() {
            var usual = super.getHeartbeatWaitTimeMs();
            if (usual <= 0) {
                return usual;
            }
            var follower = getFollower();
            return Math.max(
                    followersWaitMillisMin / 2
                            - follower.getLastRpcResponseTime().elapsedTimeMs(),
                    followersWaitMillisMin / 4
                            - follower.getLastHeartbeatSendTime().elapsedTimeMs());
        }

        @Override
        public boolean shouldInstallSnapshot(boolean hasSnapshot) {
            return super.shouldInstallSnapshot(hasSnapshot) && !goesOnFromItsFiles();
        }

        /** It has said where they end; the entry that they end with need not be in the log any more. */
        private boolean goesOnFromItsFiles() {
            var follower = getFollower();
            return follower.hasAttemptedToInstallSnapshot()
                    && follower.getNextIndex() == follower.getSnapshotIndex() + 1
                    && follower.getNextIndex() == getRaftLog().getStartIndex();
        }

        @Override
        public long getWaitTimeMs() {
            var usual = super.getWaitTimeMs();
            if (shouldNotifyToInstallSnapshot() == null) {
                return usual;
            }
            // well below the time after which the follower would stand for election
            return Math.max(usual, Math.min(NOTICE_MILLIS_MAX, followersWaitMillisMin / 4));
        }

        /**
         * The log of a follower that lacks what it has acknowledged ended before the files that it took from another node, and was
         * dropped. Ratis would go on behind the acknowledged entries, for ever; asked for the newest one, the follower says where its
         * files end.
         */
        @Override
        protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
            askedForNewest = !askedForNewest && replyNextIndex <= getFollower().getMatchIndex();
            return askedForNewest
                    ? getRaftLog().getNextIndex()
                    : super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
        }

        @Override
        public AwaitForSignal getEventAwaitForSignal() {
            return shouldNotifyToInstallSnapshot() == null ? something : never;
        }
    }

    /**
     * Ratis signals each answer and each commit, too: six times for an entry, of which two have something to be sent. And it forgets a
     * signal that comes just before the wait begins.
     */
    private static final class SomethingToSend extends AwaitForSignal {
        private final LogAppender appender;
        private final FollowerLink link;
        private final Semaphore signals = new Semaphore(0);

        SomethingToSend(LogAppender appender, FollowerLink link) {
            super("waiting for something to send");
            this.appender = appender;
            this.link = link;
        }

        @Override
        public void signal() {
            if (signals.availablePermits() == 0 && appender.shouldSendAppendEntries()) {
                signals.release();
            }
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            var begun = System.nanoTime();
            if (link.takeTurn()) {
                // else Ratis would send nothing, and the next turn would begin at once
                return appender.shouldSendAppendEntries()
                        || awaitSignal(TimeUnit.MILLISECONDS.toNanos(appender.getHeartbeatWaitTimeMs()));
            }
            return awaitSignal(unit.toNanos(time) - (System.nanoTime() - begun));
        }

        private boolean awaitSignal(long nanos) throws InterruptedException {
            var signalled = signals.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            signals.drainPermits();
            return signalled;
        }

        @Override
        public void await() throws InterruptedException {
            signals.acquire();
        }
    }
}
