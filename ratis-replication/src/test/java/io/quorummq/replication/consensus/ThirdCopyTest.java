/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ThirdCopyTest implements ThirdCopy.Group {
    private final Map<Long, CompletableFuture<Void>> stored = new HashMap<>();
    private long now;
    private boolean isLeader = true;
    private final ThirdCopy copy = new ThirdCopy("0", Duration.ofMillis(500), this, () -> now);

    @Test
    void writeIsConfirmedWhenAllMembersHaveIt() {
        var confirmed = copy.await(1);
        pass(Duration.ofMillis(400));
        assertThat(confirmed).isNotDone();

        onAllMembers(1).complete(null);
        pass(Duration.ofSeconds(1));

        assertThat(confirmed).isCompleted();
        assertThat(copy.isMissing()).isFalse();
    }

    @Test
    void slowMemberIsAwaitedAgainOnlyAfterItHasKeptUp() {
        var confirmed = copy.await(1);
        pass(Duration.ofMillis(500));
        assertThat(confirmed).isCompleted();
        pass(Duration.ofMinutes(1));
        assertThat(copy.isMissing()).isTrue();

        onAllMembers(1).complete(null);
        pass(ThirdCopy.PROBATION.minusSeconds(1));
        assertThat(copy.isAwaited()).isFalse();
        pass(Duration.ofSeconds(1));
        assertThat(copy.isAwaited()).isTrue();
    }

    @Test
    void deposedLeaderConfirmsNothingWithTwoCopies() {
        var confirmed = copy.await(1);

        isLeader = false;
        pass(Duration.ofSeconds(1));
        onAllMembers(1).completeExceptionally(new IOException("not the leader"));

        assertThat(confirmed).isCompletedExceptionally();
    }

    private void pass(Duration time) {
        for (var end = now + time.toNanos(); now < end; ) {
            now += Duration.ofMillis(100).toNanos();
            copy.tick();
        }
    }

    @Override
    public int size() {
        return 3;
    }

    @Override
    public boolean isLeader() {
        return isLeader;
    }

    @Override
    public long committedIndex() {
        return 1;
    }

    @Override
    public CompletableFuture<Void> onAllMembers(long index) {
        return stored.computeIfAbsent(index, watched -> new CompletableFuture<>());
    }
}
