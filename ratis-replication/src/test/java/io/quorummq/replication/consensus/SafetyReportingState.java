/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A replicated state that only reports each applied entry to the checker. */
final class SafetyReportingState implements ReplicatedState {
    private final RaftSafetyChecker checker;
    private volatile LogPosition applied = LogPosition.START;
    private volatile LogPosition checkpoint = LogPosition.START;

    SafetyReportingState(RaftSafetyChecker checker) {
        this.checker = checker;
    }

    LogPosition applied() {
        return applied;
    }

    /** Replaces the state as a snapshot transfer does. It takes effect at the next recovery. */
    void installSnapshot(LogPosition position) {
        checkpoint = position;
    }

    @Override
    public LogPosition recover(long lastLogIndex) {
        applied = checkpoint;
        return applied;
    }

    @Override
    public void logTruncatedAfter(long index) {}

    @Override
    public Outcome apply(long index, long term, ByteBuffer entry) {
        report(
                new LogPosition(term, index),
                StandardCharsets.UTF_8.decode(entry).toString());
        return Outcome.APPLIED;
    }

    @Override
    public void skip(LogPosition position) {
        report(position, "");
    }

    private void report(LogPosition position, String payload) {
        checker.applied(position, payload);
        applied = position;
    }

    @Override
    public long clockMillis() {
        return 0;
    }

    @Override
    public CompletableFuture<LogPosition> checkpoint() {
        checkpoint = applied;
        return CompletableFuture.completedFuture(checkpoint);
    }

    @Override
    public void close() {}
}
