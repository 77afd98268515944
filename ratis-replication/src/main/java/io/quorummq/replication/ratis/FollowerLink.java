/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.LinkClient;
import io.quorummq.replication.peer.LinkTransport;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a {@link LinkClient} (a direct connection without gRPC) to a follower for as long as the follower is
 * healthy, and reads its responses. Everything else is left to Ratis and gRPC: finding where the logs match, snapshot
 * transfers, new members, and nodes that do not support links.
 */
final class FollowerLink {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerLink.class);

    /**
     * How long the link is used at a stretch. Ratis then sends one request, so that firewalls do not drop its
     * connections as idle.
     */
    private static final Duration TURN = Duration.ofSeconds(30);

    private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final LogAppenderBase appender;
    private final FollowerInfo follower;
    private final LinkTransport links;
    private final FollowerLag lag;
    private volatile @Nullable LinkClient link;
    private volatile boolean isConnected;
    private volatile @Nullable LinkSender sender;
    private long retryNanos = RETRY_NANOS_MIN;
    private long triedAt = System.nanoTime();

    FollowerLink(LogAppenderBase appender, LinkTransport links, FollowerLag lag) {
        this.appender = appender;
        this.links = links;
        this.lag = lag;
        follower = appender.getFollower();
    }

    /**
     * Sends over the link in place of Ratis for a while, if possible, and returns whether it did. Runs on the
     * appender's thread, between two Ratis requests.
     */
    boolean takeTurn() throws InterruptedException {
        if (!isFollowerHealthy()) {
            return false;
        }
        var open = link;
        if (open == null) {
            connectIfDue();
            return false;
        }
        if (!isConnected || open.isClosed() || !awaitOutstandingReplies()) {
            return false;
        }
        retryNanos = RETRY_NANOS_MIN;
        var turn = new LinkSender(appender, open, lag);
        sender = turn;
        try {
            turn.run(TURN);
        } finally {
            sender = null;
        }
        return true;
    }

    /** Signals that the log may have grown. Returns whether the link takes care of sending the new entries. */
    boolean appended() {
        var turn = sender;
        if (turn != null) {
            turn.appended();
        }
        return turn != null;
    }

    void close() {
        var open = link;
        if (open != null) {
            open.close();
        }
    }

    private boolean isFollowerHealthy() {
        return appender.isRunning()
                && follower.getMatchIndex() >= 0
                && follower.getLastRpcResponseTime().elapsedTimeMs()
                        < appender.getServer().properties().minRpcTimeoutMs()
                && !appender.getLeaderState().isFollowerBootstrapping(follower);
    }

    /** Waits for the responses to Ratis' outstanding requests, because entries on the link must not overtake them. */
    private boolean awaitOutstandingReplies() {
        while (follower.getNextIndex() != follower.getMatchIndex() + 1) {
            if (!appender.isRunning() || !appender.hasPendingDataRequests() || appender.getHeartbeatWaitTimeMs() <= 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return true;
    }

    private void connectIfDue() {
        var now = System.nanoTime();
        if (now - triedAt < retryNanos) {
            return;
        }
        triedAt = now;
        retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
        var made = links.to(NodeAddress.of(follower.getPeer().getAddress()));
        link = made;
        Threads.start("link-answers", () -> read(made));
    }

    private void read(LinkClient from) {
        try (from) {
            from.connect(Duration.ofMillis(appender.getServer().properties().maxRpcTimeoutMs()));
            isConnected = true;
            while (appender.isRunning()) {
                handleReply(AppendEntriesReplyProto.parseFrom(from.receive()));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("The replication link to {} has closed", follower.getName(), e);
        } finally {
            isConnected = false;
            link = null;
            var turn = sender;
            if (turn != null) {
                turn.wake();
            }
        }
    }

    private void handleReply(AppendEntriesReplyProto reply) throws IOException {
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            appender.onFollowerTerm(reply.getTerm());
        }
        if (reply.getResult() != AppendResult.SUCCESS) {
            throw new IOException("the follower did not accept the Raft log entries or heartbeat; it responded with "
                    + reply.getResult());
        }
        follower.updateLastRpcResponseTime();
        follower.updateCommitIndex(reply.getFollowerCommit());
        var turn = sender;
        if (turn != null && !reply.getIsHearbeat()) {
            turn.acknowledged(reply.getMatchIndex());
        }
    }
}
