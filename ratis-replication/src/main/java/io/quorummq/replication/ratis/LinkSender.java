/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.replication.peer.LinkClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends entries and heartbeats over a {@link LinkClient} (a direct connection without gRPC) to a follower that is
 * keeping up. It does no error recovery: it stops at the first unsuccessful response, and Ratis continues after the
 * last acknowledged entry.
 */
final class LinkSender {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSender.class);

    /**
     * The size at which a request is full. The follower keeps a request in one array, and larger arrays burden the
     * garbage collector on a small heap.
     */
    private static final int REQUEST_BYTES_FULL = 448 << 10;

    private static final int UNANSWERED_MAX = 32;

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final LinkClient link;
    private final FollowerLag.FollowerPacing lag;
    private final Semaphore wakes = new Semaphore(0);
    private final ReentrantLock sending = new ReentrantLock();
    private volatile long next;

    /**
     * Whether new entries can be appended without notifying this sender, because the thread in {@link #run} will check
     * by itself or Ratis is responsible for them again.
     */
    private volatile boolean holds = true;

    private volatile boolean awaitsAnswer;

    /** Creates a sender. No entries may be in flight at this point. */
    LinkSender(LogAppender appender, LinkClient link, FollowerLag lags) {
        this.appender = appender;
        this.link = link;
        follower = appender.getFollower();
        next = follower.getMatchIndex() + 1;
        lag = lags.join(this::wake);
    }

    /** Sends until the link is closed, or until the given time has passed and all requests are acknowledged. */
    void run(Duration time) throws InterruptedException {
        var end = System.nanoTime() + time.toNanos();
        try {
            while (appender.isRunning() && !link.isClosed()) {
                var waitNanos = step(System.nanoTime() - end > 0);
                if (waitNanos < 0) {
                    return;
                }
                if (wakes.tryAcquire(waitNanos, TimeUnit.NANOSECONDS)) {
                    wakes.drainPermits();
                }
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        } finally {
            leave();
        }
    }

    /**
     * Sends whatever is due. Returns the number of nanoseconds until the next step, or a negative value when this
     * sender has finished.
     */
    private long step(boolean isEnding) throws IOException {
        sending.lock();
        try {
            // Set the flags before checking the log, so that no notification is missed.
            holds = isEnding;
            awaitsAnswer = true;
            if (isEnding && lag.inFlightCount() == 0) {
                return -1;
            }
            var holdNanos = lag.holdNanos();
            if (holdNanos > 0) {
                holds = true;
            }
            var last = appender.getRaftLog().getNextIndex() - 1;
            while (!holds && next <= last && lag.inFlightCount() < UNANSWERED_MAX) {
                send(entries());
            }
            awaitsAnswer = isEnding || (!holds && next <= last);
            if (appender.getHeartbeatWaitTimeMs() <= 0) {
                send(List.of());
            }
            var heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(1, appender.getHeartbeatWaitTimeMs()));
            return holdNanos > 0 ? Math.min(holdNanos, heartbeatNanos) : heartbeatNanos;
        } finally {
            sending.unlock();
        }
    }

    /** Signals that the log may have grown. Never blocks on the follower. */
    void appended() {
        if (!holds && next < appender.getRaftLog().getNextIndex() && !trySendInline()) {
            wake();
        }
    }

    /**
     * Tries to send the new entry on the thread that appended it, which saves waking another thread. Returns whether it
     * did.
     */
    private boolean trySendInline() {
        if (Thread.holdsLock(appender.getServer()) || !sending.tryLock()) {
            return false;
        }
        try {
            if (holds
                    || lag.inFlightCount() > 0
                    || lag.holdNanos() > 0
                    || next + 1 != appender.getRaftLog().getNextIndex()) {
                return false;
            }
            var entry = entry(next);
            if (!link.canSendWithoutBlocking(entry.getSerializedSize())) {
                return false;
            }
            send(List.of(entry));
            return true;
        } catch (IOException | RuntimeException e) {
            fail(e);
            return false;
        } finally {
            sending.unlock();
        }
    }

    private List<LogEntryProto> entries() throws IOException {
        var entries = new ArrayList<LogEntryProto>();
        var bytes = 0;
        for (long index = next, end = appender.getRaftLog().getNextIndex(); index < end; index++) {
            var entry = entry(index);
            bytes += entry.getSerializedSize();
            if (bytes > REQUEST_BYTES_FULL && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private LogEntryProto entry(long index) throws IOException {
        var entry = appender.getRaftLog().get(index);
        if (entry == null) {
            throw new IOException("entry " + index
                    + " is no longer in the leader's Raft log, so this connection to the follower cannot continue");
        }
        return entry;
    }

    private void send(List<LogEntryProto> entries) throws IOException {
        var previous = appender.getPrevious(next);
        if (previous == null) {
            throw new IOException("the entry before " + next
                    + " is no longer in the leader's Raft log, so this connection to the follower cannot continue");
        }
        var isHeartbeat = entries.isEmpty();
        // As in Ratis, a heartbeat must not convey a commit while earlier entries may not be on the follower's disk
        // yet.
        var request = appender.getLeaderState()
                .newAppendEntriesRequestProto(
                        follower,
                        entries,
                        isHeartbeat && lag.inFlightCount() > 0 ? null : previous,
                        appender.getCallId());
        // Check after reading the log, because a deposed leader's log may contain its successor's entries.
        if (!appender.isRunning()) {
            throw new IOException("this node is no longer the leader");
        }
        if (!isHeartbeat) {
            next = previous.getIndex() + 1 + entries.size();
            follower.updateNextIndex(next);
            lag.sent();
        }
        link.send(request);
        follower.updateLastRpcSendTime(isHeartbeat);
    }

    /** Handles the follower's confirmation that the entries of a request are on its disk. */
    void acknowledged(long matchIndex) {

        if (follower.updateMatchIndex(matchIndex)) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        lag.acknowledged(voters());
        if (awaitsAnswer) {
            wake();
        }
    }

    /** Returns the number of voting members, or 0 during a membership change. */
    private int voters() {
        var members = appender.getServer().getRaftConf();
        return members.getPreviousPeers().isEmpty() ? members.getCurrentPeers().size() : 0;
    }

    void wake() {
        wakes.release();
    }

    private void fail(Exception reason) {
        LOG.debug("Closing the replication link to {}", follower.getName(), reason);
        link.close();
    }

    private void leave() {
        if (lag.inFlightCount() > 0) {
            link.close();
        }
        sending.lock();
        try {
            holds = true;
            lag.leave();
            if (link.isClosed() && follower.getNextIndex() > follower.getMatchIndex() + 1) {
                follower.setNextIndex(follower.getMatchIndex() + 1);
            }
        } finally {
            sending.unlock();
        }
    }
}
