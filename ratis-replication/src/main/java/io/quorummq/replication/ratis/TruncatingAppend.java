/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.BackgroundTasks;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * An append whose entries conflict with the log. It works around two faults of Ratis 3.3.1, and no other request may run meanwhile.
 *
 * <p>Until a truncation is on disk, the flush index still counts the replaced entries, so this blocks until then. The truncation also
 * discards the configurations among the new entries, which Ratis has adopted just before, so the new entries are passed to it twice.
 */
final class TruncatingAppend {
    private static final long CLOSE_CHECK_MILLIS = 50;

    private final RaftServer.Division division;
    private final AppendEntriesRequestProto request;
    private final int matchingEntries;

    private TruncatingAppend(RaftServer.Division division, AppendEntriesRequestProto request, int matchingEntries) {
        this.division = division;
        this.request = request;
        this.matchingEntries = matchingEntries;
    }

    /** Returns empty if the request would not replace any entry. */
    static Optional<TruncatingAppend> of(RaftServer.Division division, AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            return Optional.empty();
        }
        var log = division.getRaftLog();
        var nextIndex = log.getNextIndex();
        for (var i = 0; i < request.getEntriesCount() && request.getEntries(i).getIndex() < nextIndex; i++) {
            var entry = request.getEntries(i);
            var stored = log.getTermIndex(entry.getIndex());
            if (stored != null && stored.getTerm() != entry.getTerm()) {
                return Optional.of(new TruncatingAppend(division, request, i));
            }
        }
        return Optional.empty();
    }

    /**
     * Appends the entries in two passes. The first pass commits nothing, because Ratis rejects entries that are already
     * committed.
     */
    CompletableFuture<AppendEntriesReplyProto> execute(RaftServer server) throws IOException {
        var firstPass = server.appendEntriesAsync(RequestCorrections.withoutCommitIndex(request));
        awaitCompletion(firstPass);
        if (firstPass.isCompletedExceptionally() || firstPass.join().getResult() != AppendResult.SUCCESS) {
            return firstPass;
        }
        return server.appendEntriesAsync(withNewEntriesOnly());
    }

    /**
     * Waits for the reply, checking periodically that the server is alive. The reply may never complete if the server
     * closes.
     */
    private void awaitCompletion(CompletableFuture<AppendEntriesReplyProto> reply) throws IOException {
        var completed = new CountDownLatch(1);
        BackgroundTasks.whenDone(reply, (result, failure) -> completed.countDown());
        try {
            while (!completed.await(CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                if (!division.getInfo().isAlive()) {
                    throw new IOException("the Raft log was closed during a truncation"
                            + " (the removal of entries that conflict with the leader's log), so the new"
                            + " entries were not acknowledged");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the truncation of the Raft log");
        }
    }

    /**
     * Returns the request without the entries that already match, because an earlier request may commit those at any
     * moment.
     */
    private AppendEntriesRequestProto withNewEntriesOnly() {
        if (matchingEntries == 0) {
            return request;
        }
        return request.toBuilder()
                .setPreviousLog(TermIndex.valueOf(request.getEntries(matchingEntries - 1))
                        .toProto())
                .clearEntries()
                .addAllEntries(request.getEntriesList().subList(matchingEntries, request.getEntriesCount()))
                .build();
    }
}
