/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.RaftServer;

/**
 * Delays the acknowledgement of entries until they are on disk. Ratis 3.3.1 does not wait for entries that a leader sends again, nor for
 * entries that replace truncated ones, so a power failure on a majority could lose acknowledged messages.
 */
final class FlushedAppendReplies {
    private static final Executor SOON = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);

    private FlushedAppendReplies() {}

    static CompletableFuture<AppendEntriesReplyProto> whenFlushed(
            RaftServer.Division division, AppendEntriesReplyProto reply) {
        if (reply.getIsHearbeat() || reply.getResult() != AppendResult.SUCCESS) {
            return CompletableFuture.completedFuture(reply);
        }
        var log = division.getRaftLog();
        if (log.getFlushIndex() >= reply.getMatchIndex()) {
            return CompletableFuture.completedFuture(reply);
        }
        if (!division.getInfo().isAlive() || log.getNextIndex() <= reply.getMatchIndex()) {
            return CompletableFuture.failedFuture(new IOException("entry " + reply.getMatchIndex()
                    + " is no longer in the log of this follower and cannot be acknowledged to the leader"));
        }
        return CompletableFuture.supplyAsync(() -> reply, SOON).thenCompose(again -> whenFlushed(division, again));
    }
}
