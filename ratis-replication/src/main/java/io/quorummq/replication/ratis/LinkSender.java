/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.replication.peer.Link;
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
 * Sends entries and heartbeats over a {@link Link} to a follower that takes them as they come. It knows nothing of mending: at the first
 * answer that is no success it ends, and Ratis goes on behind the last entry that was acknowledged.
 */
final class LinkSender {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSender.class);

    /** The follower keeps a request in one array; larger ones are a burden to the collector of a small heap. */
    private static final int REQUEST_BYTES_FULL = 448 << 10;

    private static final int UNANSWERED_MAX = 32;

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final Link link;
    private final FollowerLag.Follower lag;
    private final Semaphore wakes = new Semaphore(0);
    private final ReentrantLock sending = new ReentrantLock();
    private volatile long next;

    /** Whether new entries need no telling: the thread of {@link #run} looks by itself, or they are Ratis' again. */
    private volatile boolean holds = true;

    private volatile boolean awaitsAnswer;

    /** To be made while no entries are under way. */
    LinkSender(LogAppender appender, Link link, FollowerLag lags) {
        this.appender = appender;
        this.link = link;
        follower = appender.getFollower();
        next = follower.getMatchIndex() + 1;
        lag = lags.join(this::wake);
    }

    /** Returns when the link has ended, or when this time is over and all is answered. */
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

    /** Sends what is due, and answers how many nanoseconds there is nothing to do; negative: never again. */
    private long step(boolean isEnding) throws IOException {
        sending.lock();
        try {
            // before looking, so that no news is missed
            holds = isEnding;
            awaitsAnswer = true;
            if (isEnding && lag.unanswered() == 0) {
                return -1;
            }
            var holdNanos = lag.holdNanos();
            if (holdNanos > 0) {
                holds = true;
            }
            var last = appender.getRaftLog().getNextIndex() - 1;
            while (!holds && next <= last && lag.unanswered() < UNANSWERED_MAX) {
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

    /** The log may have grown. Never waits for the follower. */
    void appended() {
        if (!holds && next < appender.getRaftLog().getNextIndex() && !sendsAtOnce()) {
            wake();
        }
    }

    /** On the thread that has appended, which saves waking another. */
    private boolean sendsAtOnce() {
        if (Thread.holdsLock(appender.getServer()) || !sending.tryLock()) {
            return false;
        }
        try {
            if (holds
                    || lag.unanswered() > 0
                    || lag.holdNanos() > 0
                    || next + 1 != appender.getRaftLog().getNextIndex()) {
                return false;
            }
            var entry = entry(next);
            if (!link.buffers(entry.getSerializedSize())) {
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
            throw new IOException("entry " + index + " is no longer in the log");
        }
        return entry;
    }

    private void send(List<LogEntryProto> entries) throws IOException {
        var previous = appender.getPrevious(next);
        if (previous == null) {
            throw new IOException("the entry before " + next + " is no longer in the log");
        }
        var isHeartbeat = entries.isEmpty();
        // as Ratis: a heartbeat tells of no commit while entries before it may not be on the follower's disk
        var request = appender.getLeaderState()
                .newAppendEntriesRequestProto(
                        follower, entries, isHeartbeat && lag.unanswered() > 0 ? null : previous, appender.getCallId());
        // after reading the log: that of a deposed leader may hold its successor's entries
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

    /** The follower has said that the entries of a request are on its disk. */
    void acknowledged(long matchIndex) {

        if (follower.updateMatchIndex(matchIndex)) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        lag.answered(voters());
        if (awaitsAnswer) {
            wake();
        }
    }

    /** None count while the members change. */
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
        if (lag.unanswered() > 0) {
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
