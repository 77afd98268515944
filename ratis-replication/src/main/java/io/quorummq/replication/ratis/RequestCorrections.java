/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Rewrites the valid requests that Ratis 3.3.1 mishandles on a follower into requests that it handles correctly. */
final class RequestCorrections {
    private RequestCorrections() {}

    /**
     * Limits the commit index to the entries that the request proves to match. Ratis treats a missing previous entry as a match at
     * index 0, and would commit a first entry that the leader does not have.
     */
    static AppendEntriesRequestProto withSafeCommitIndex(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        var matched = request.getEntriesCount() == 0
                ? RaftLog.INVALID_LOG_INDEX
                : lastEntry(request).getIndex();
        return request.getLeaderCommit() <= matched
                ? request
                : request.toBuilder().setLeaderCommit(matched).build();
    }

    static AppendEntriesRequestProto withoutCommitIndex(AppendEntriesRequestProto request) {
        return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    /**
     * Appends entries without losing a later configuration. Ratis forgets all configurations from the first entry of a request onwards,
     * even if the request is a delayed duplicate and they stay in the log. Such a request is passed on as a heartbeat that follows its
     * last entry, which makes the same checks.
     */
    static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        var last = lastEntry(request);
        if (last.getIndex() >= division.getRaftConf().getLogEntryIndex()
                || !division.getRaftLog().contains(last)) {
            return server.appendEntriesAsync(request);
        }
        var heartbeat = request.toBuilder()
                .clearEntries()
                .setPreviousLog(last.toProto())
                .build();
        return server.appendEntriesAsync(heartbeat).thenApply(reply -> asReplyToEntries(reply, last.getIndex()));
    }

    private static AppendEntriesReplyProto asReplyToEntries(AppendEntriesReplyProto toHeartbeat, long lastIndex) {
        var reply = toHeartbeat.toBuilder().setIsHearbeat(false);
        if (reply.getResult() == AppendResult.SUCCESS) {
            reply.setMatchIndex(lastIndex).setNextIndex(lastIndex + 1);
        }
        return reply.build();
    }

    private static TermIndex lastEntry(AppendEntriesRequestProto request) {
        return TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    }

    /**
     * Removes the configuration from a delayed snapshot notice. Ratis adopts the configuration of every notice, even of one that it
     * rejects, and would return to a previous set of members.
     */
    static InstallSnapshotRequestProto withoutOutdatedConfiguration(
            RaftServer.Division division, InstallSnapshotRequestProto notice) {
        var outdated = notice.getLeaderTerm() < division.getInfo().getCurrentTerm()
                || isAtCommittedIndex(division, notice)
                || hasLaterConfiguration(division, notice);
        return outdated
                ? notice.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : notice;
    }

    /**
     * The node already has the configuration of its committed entries. A different one comes from a deposed leader, whose term can
     * still be current here if the node received those entries in a snapshot transfer.
     */
    private static boolean isAtCommittedIndex(RaftServer.Division division, InstallSnapshotRequestProto notice) {
        return notice.getLastRaftConfigurationLogEntryProto().getIndex()
                <= division.getRaftLog().getLastCommittedIndex();
    }

    /** An uncommitted configuration from an earlier leader does not count, whatever its index: the snapshot will replace it. */
    private static boolean hasLaterConfiguration(RaftServer.Division division, InstallSnapshotRequestProto notice) {
        var index = division.getRaftConf().getLogEntryIndex();
        if (index <= notice.getLastRaftConfigurationLogEntryProto().getIndex()) {
            return false;
        }
        var log = division.getRaftLog();
        var entry = log.getTermIndex(index);
        return index <= log.getLastCommittedIndex() || (entry != null && entry.getTerm() == notice.getLeaderTerm());
    }
}
