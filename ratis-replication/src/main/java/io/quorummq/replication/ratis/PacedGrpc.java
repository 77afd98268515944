/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.replication.peer.LinkTransport;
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
 * Ratis' gRPC transport with six changes. First, a healthy follower receives its entries over a {@link FollowerLink}.
 * Second, the thread that sends to a follower wakes up only when there is something to send. Third, incoming requests
 * pass through a {@link GuardedServer}. Fourth, a follower that needs a snapshot transfer is notified a few times a
 * second; Ratis 3.3.1 notifies it again after every response, hundreds of times a second for the whole transfer. Fifth,
 * a follower that has received a snapshot is sent the log after it, even though it once acknowledged more entries than
 * it has now. It could otherwise stay behind forever. Sixth, a busy leader abandons the admission of a new member that
 * has stopped responding.
 */
public final class PacedGrpc implements RpcType {
    /** Creates the transport. Ratis instantiates it by class name. */
    public PacedGrpc() {}

    @Override
    public String name() {
        return PacedGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new PacedGrpcFactory(parameters);
    }

    /** Returns the {@link GuardedServer} of a server that uses this transport, for Raft requests that a node sends to itself. */
    public static RaftServer guarded(RaftServer server) {
        return Objects.requireNonNull(((PacedGrpcFactory) server.getFactory()).guarded);
    }

    private static final class PacedGrpcFactory extends GrpcFactory {
        private final Parameters parameters;
        private volatile @Nullable RaftServer guarded;

        PacedGrpcFactory(Parameters parameters) {
            super(parameters);
            this.parameters = parameters;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            var receiver = GuardedServer.of(server);
            guarded = receiver;
            LinkTransport.of(parameters).serve(frame -> receiver.appendEntriesAsync(requestTo(server, frame)));
            return super.newRaftServerRpc(receiver);
        }

        private static AppendEntriesRequestProto requestTo(RaftServer server, byte[] frame) throws IOException {
            var in = UnsafeByteOperations.unsafeWrap(frame).newCodedInput();
            in.enableAliasing(true);
            var request = AppendEntriesRequestProto.parseFrom(in);
            // Otherwise this node would respond on behalf of a lost member that had the same endpoint.
            if (!request.getServerRequest().getReplyId().equals(server.getId().toByteString())) {
                throw new IOException("received entries that are not addressed to member " + server.getId()
                        + "; they may be meant for a former member that had the same endpoint");
            }
            return request;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new PacedLogAppender(server, state, follower, parameters);
        }
    }

    private static final class PacedLogAppender extends GrpcLogAppender {
        private static final long NOTICE_MILLIS_MAX = 500;

        /**
         * The signal to wait on while the follower needs a snapshot transfer. Neither new entries nor the follower's
         * responses end the wait, because nothing can be sent to it.
         */
        private final AwaitForSignal never = new AwaitForSignal("waiting for an installation") {
            @Override
            public void signal() {
                // Signals are ignored on purpose.
            }
        };

        private final FollowerLink link;
        private final AwaitForSignal something;

        private volatile boolean askedForNewest;

        private final int followersWaitMillisMin;
        private final long newMemberSilenceMillisMax;

        PacedLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower, Parameters parameters) {
            super(server, state, follower);
            link = new FollowerLink(
                    this,
                    LinkTransport.of(parameters),
                    parameters.getNonNull(FollowerLag.class.getName(), FollowerLag.class));
            something = new PendingWorkSignal(this, link);
            followersWaitMillisMin = RaftServerConfigKeys.Rpc.timeoutMin(
                            server.getRaftServer().getProperties())
                    .toIntExact(TimeUnit.MILLISECONDS);
            newMemberSilenceMillisMax = RaftServerConfigKeys.stagingTimeout(
                            server.getRaftServer().getProperties())
                    .toLong(TimeUnit.MILLISECONDS);
        }

        @Override
        public void notifyLogAppender() {
            if (!link.appended()) {
                super.notifyLogAppender();
            }
        }

        /**
         * Triggers a heartbeat and closes the link, because only Ratis itself can clear the trigger. Heartbeats are
         * triggered only by read modes that are not used here.
         */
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

        /**
         * Returns the time until the next heartbeat, based on the configured election timeout. The follower's current
         * timeout may be shorter than this leader's adapted one.
         */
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
        public long getWaitTimeMs() {
            reportSilentNewMember(); // Ratis calls this method after every attempt to send.
            var usual = super.getWaitTimeMs();
            if (shouldNotifyToInstallSnapshot() == null) {
                return usual;
            }
            // Stay well below the time after which the follower would start an election.
            return Math.max(usual, Math.min(NOTICE_MILLIS_MAX, followersWaitMillisMin / 4));
        }

        /**
         * Makes Ratis check the progress of a new member that has been silent for too long. Ratis checks only when that
         * member responds or when nothing has been committed for an election timeout, so a busy leader would wait
         * forever and reject every other membership change. For a new member, the callback does nothing but schedule
         * the check.
         */
        private void reportSilentNewMember() {
            var follower = getFollower();
            if (follower.getLastRpcResponseTime().elapsedTimeMs() > newMemberSilenceMillisMax
                    && getLeaderState().isFollowerBootstrapping(follower)) {
                getLeaderState().onFollowerSuccessAppendEntries(follower);
            }
        }

        /**
         * Handles a follower that lacks entries it has acknowledged, because its log ended before a snapshot that it
         * received and was deleted. Ratis would keep retrying after the acknowledged entries forever. When it is sent
         * the newest index instead, the follower reports where its files end.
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
     * A signal that wakes the log appender only when there is something to send. Ratis also signals every response and
     * every commit: six signals per entry, of which only two have anything to send. Ratis also loses a signal that
     * arrives just before the wait begins.
     */
    private static final class PendingWorkSignal extends AwaitForSignal {
        private final LogAppender appender;
        private final FollowerLink link;
        private final Semaphore signals = new Semaphore(0);

        PendingWorkSignal(LogAppender appender, FollowerLink link) {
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
                // Otherwise Ratis would send nothing, and the link's next turn would begin immediately.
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
