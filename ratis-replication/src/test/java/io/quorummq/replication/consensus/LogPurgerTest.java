/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.snapshot.LogHolds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LogPurgerTest {
    private static final UUID TARGET = new UUID(1, 1);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong checkpoint = new AtomicLong(-1);
    private long free = Long.MAX_VALUE;
    private final List<Long> purged = new ArrayList<>();
    private final LogHolds holds = new LogHolds(nanos::get, () -> free, 1_000);
    private final DiskSpace space = new DiskSpace(() -> free, 256L << 20);
    private RatisCommittedLog entries;
    private LogPurger purge;

    @BeforeEach
    void makePurge() {
        entries = new RatisCommittedLog(
                () -> {
                    throw new IllegalStateException("nobody reads here");
                },
                space,
                new LogReaders("0", () -> 0, () -> 0, space),
                index -> 0);
        purge = purge(0);
    }

    private LogPurger purge(int keptCheckpoints) {
        return new LogPurger(purged::add, checkpoint::get, keptCheckpoints, holds, space, entries);
    }

    @Test
    void purgesOnceUpToEachCheckpoint() {
        purge.purge();
        checkpoint.set(100);
        purge.purge();
        purge.purge();
        checkpoint.set(150);
        purge.purge();

        assertThat(purged).containsExactly(100L, 150L);
    }

    @Test
    void retainsLogBackToPreviousCheckpointUnlessDiskIsLow() {
        purge = purge(1);
        checkpoint.set(100);
        purge.purge();
        purge.purge();
        assertThat(purged).isEmpty();

        checkpoint.set(150);
        purge.purge();
        checkpoint.set(170);
        purge.purge();
        assertThat(purged).containsExactly(100L, 150L);

        free = (512L << 20) - 1;
        purge.purge();
        assertThat(purged).containsExactly(100L, 150L, 170L);
    }

    @Test
    void retainsLogForCatchingUpReplicaUntilLeaseExpires() {
        holds.hold(TARGET, 40, Duration.ofSeconds(30));
        checkpoint.set(100);
        purge.purge();
        purge.purge();
        assertThat(purged).containsExactly(40L);

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(31));
        purge.purge();

        assertThat(purged).containsExactly(40L, 100L);
    }

    @Test
    void purgesNothingDuringBackup() throws Exception {
        holds.hold(TARGET, 40, Duration.ofSeconds(30));
        checkpoint.set(100);
        try (var held = entries.hold()) {
            assertThat(held).isNotNull();
            purge.purge();
            assertThat(purged).isEmpty();
        }

        purge.purge();

        assertThat(purged).containsExactly(40L);
    }

    @Test
    void lowDiskEndsRetentionForBackupButNotForCatchingUpReplica() throws Exception {
        holds.hold(TARGET, 40, Duration.ofSeconds(30));
        checkpoint.set(100);
        free = (512L << 20) - 1;

        try (var held = entries.hold()) {
            assertThat(held).isNotNull();
            purge.purge();
        }

        assertThat(purged).containsExactly(40L);
    }

    @Test
    void purgesNothingDuringSnapshotTransfer() {
        checkpoint.set(100);
        purge.keep(true);
        purge.purge();
        assertThat(purged).isEmpty();

        purge.keep(false);
        purge.purge();

        assertThat(purged).containsExactly(100L);
    }
}
