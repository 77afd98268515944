/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.Poller;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes Raft requests to Ratis one at a time.
 *
 * <p>Ratis 3.3.1 checks the term and position of an append under its lock, but changes the log after releasing the lock. A vote in
 * between sees the old log, so a node could acknowledge an entry and also elect a candidate that lacks it. Every request that can
 * change the term or the log therefore holds the lock of this class, which is always acquired before Ratis' own. Ratis itself suspends
 * the election timer during an append.
 *
 * <p>This relies on entries being in the log when {@code appendEntriesAsync} returns, which is true only while append composition is
 * disabled. A node does not start with it enabled. Ordinary appends wait for their fsync without holding the lock.
 */
final class GuardedServer {
    private static final Duration APPLY_WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration APPLY_POLL_PERIOD = Duration.ofMillis(2);

    private final RaftServer server;
    private final ReentrantLock lock = new ReentrantLock();

    /** A term that Ratis has reached, and before which no append is still changing the log. */
    private volatile long settledTerm = -1;

    /** Completes when the accepted appends have raised the commit index. The lock guards it. */
    private CompletableFuture<?> appends = CompletableFuture.completedFuture(true);

    private GuardedServer(RaftServer server) {
        this.server = server;
    }

    /** Returns the server that must receive all Raft requests, whether they come over gRPC, over a link or from this node. */
    static RaftServer of(RaftServer server) {
        var guarded = new GuardedServer(server);
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (proxy, method, arguments) -> guarded.call(method, arguments));
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "appendEntriesAsync" -> append((AppendEntriesRequestProto) arguments[0]);
            case "installSnapshot" -> notifySnapshot((InstallSnapshotRequestProto) arguments[0]);
            case "requestVote", "startLeaderElection" -> invokeExclusively(method, arguments);
            default -> invoke(method, arguments);
        };
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        var division = division(request.getServerRequest());
        if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
            // Ratis would reject the request too, but log an error.
            return CompletableFuture.failedFuture(new ServerNotReadyException(division.getMemberId() + " is closing"));
        }
        if (!lock.tryLock()) {
            // Heartbeats must be answered while an append waits for the disk. This one changes neither term nor commit
            // index.
            if (request.getEntriesCount() == 0 && request.getLeaderTerm() <= settledTerm) {
                return server.appendEntriesAsync(RequestCorrections.withoutCommitIndex(request));
            }
            lock.lock();
        }
        try {
            var reply = appendExclusively(division, RequestCorrections.withSafeCommitIndex(request));
            settledTerm = division.getInfo().getCurrentTerm();
            appends = CompletableFuture.allOf(appends.exceptionally(_ -> null), reply);
            return reply.thenCompose(unflushed -> FlushedAppendReplies.whenFlushed(division, unflushed));
        } finally {
            lock.unlock();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> appendExclusively(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() > 0 && !division.getInfo().isFollower()) {
            // A candidate or leader may write entries of its own at any moment. A heartbeat makes it step down first.
            var _ = server.appendEntriesAsync(RequestCorrections.withoutCommitIndex(request).toBuilder()
                    .clearEntries()
                    .clearPreviousLog()
                    .build());
        }
        var truncating = TruncatingAppend.of(division, request);
        return truncating.isPresent()
                ? truncating.get().execute(server)
                : RequestCorrections.append(server, division, request);
    }

    private InstallSnapshotReplyProto notifySnapshot(InstallSnapshotRequestProto notice) throws IOException {
        var division = division(notice.getServerRequest());
        lock.lock();
        try {
            awaitAppliedConfiguration(division);
            return server.installSnapshot(RequestCorrections.withoutOutdatedConfiguration(division, notice));
        } finally {
            lock.unlock();
        }
    }

    /**
     * A notice and the applying of a configuration entry write the same temporary file, and the one that loses closes the
     * group. The lock keeps further appends out. The wait ends if applying is paused for a transfer.
     */
    private void awaitAppliedConfiguration(RaftServer.Division division) throws InterruptedIOException {
        try {
            Poller.SYSTEM.until(
                    APPLY_WAIT_MAX,
                    APPLY_POLL_PERIOD,
                    () -> appends.isDone()
                            && division.getInfo().getLastAppliedIndex()
                                    >= Math.min(
                                            division.getRaftConf().getLogEntryIndex(),
                                            division.getRaftLog().getLastCommittedIndex()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while a configuration was being applied");
        }
    }

    private RaftServer.Division division(RaftRpcRequestProto header) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }

    private Object invokeExclusively(Method method, Object[] arguments) throws Throwable {
        lock.lock();
        try {
            return invoke(method, arguments);
        } finally {
            lock.unlock();
        }
    }

    private Object invoke(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
