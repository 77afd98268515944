/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorummq.replication.snapshot.DiskSpace;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

final class DiskGuardTest {
    private static final long RESERVE = 200;

    private final FakeNode node = new FakeNode();
    private final DiskSpace space = new DiskSpace(() -> node.free, 800);
    private long nanos;
    private final DiskGuard guard = new DiskGuard(space, node, node, () -> nanos);

    @Test
    void onlyAllocatesReserveWhileSpaceIsSufficient() {
        observe(5_000);
        guard.tick();

        assertThat(node.events).isEmpty();
        assertThat(node.reserved).isEqualTo(RESERVE);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void rejectsSendsBelowLowThresholdAndResumesWellAboveIt() {
        observe(5_000);
        observe(799);
        observe(899);
        assertThat(node.events).containsExactly("refuse");

        observe(900);

        assertThat(node.events).containsExactly("refuse", "allow");
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void neededNodeReopensOnItsReserveAndKeepsRejectingSends() {
        fillUntilClosed();

        pass(Duration.ofSeconds(2));
        assertThat(node.free).isEqualTo(300);
        observe(100);
        pass(Duration.ofHours(1));

        assertThat(node.events).containsExactly("refuse", "close", "open", "refuse");
        assertThat(guard.state()).isEqualTo(DiskGuard.State.LOW);
    }

    @Test
    void reserveAndFloorReturnWithTheSpace() {
        fillUntilClosed();
        pass(Duration.ofSeconds(2));

        observe(1_100);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
        assertThat(node.reserved).isEqualTo(RESERVE);

        observe(199);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
    }

    @Test
    void burstsThatFillTheDiskNeverTakeTheRoomToReopen() {
        fillUntilClosed();
        pass(Duration.ofSeconds(2));

        for (var burst = 0; burst < 10; burst++) {
            var written = node.free;
            node.free = 0;
            guard.full();
            assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
            pass(Duration.ofMinutes(1));
            assertThat(guard.state()).as("after burst %d", burst).isEqualTo(DiskGuard.State.LOW);

            observe(node.free + written); // The open node purges its log and deletes unfinished files.
        }
    }

    @Test
    void nodeReturnsWhenAnotherProgramGivesBackTheSpaceThatItTook() {
        fillUntilClosed();
        for (var second = 0; second < 600; second++) {
            node.free = 0;
            pass(Duration.ofSeconds(1));
        }
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);

        node.free = space.reopenMinFreeBytes();
        pass(Duration.ofSeconds(1));

        assertThat(guard.state()).isEqualTo(DiskGuard.State.LOW);
    }

    @Test
    void replicasThatOpenedBeforeAnotherFailedAreClosedWhenTheDiskIsFull() {
        fillUntilClosed();
        guard.full();
        node.failing = true;
        pass(Duration.ofSeconds(2));
        assertThat(node.events).containsExactly("refuse", "close");

        guard.full();

        assertThat(node.events).containsExactly("refuse", "close", "close");
    }

    @Test
    void nodeThatOnlyFillsItsDiskFurtherStopsReopening() {
        fillUntilClosed();

        for (var second = 0; second < 3_600; second++) {
            if (guard.state() != DiskGuard.State.CLOSED) {
                node.free--;
            }
            pass(Duration.ofSeconds(1));
        }

        assertThat(node.events).filteredOn("open"::equals).hasSizeBetween(3, 5);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
    }

    @Test
    void nodeThatIsNotNeededKeepsItsRoomUntilNewerFilesFreeSpace() {
        node.isNeeded = false;
        fillUntilClosed();
        pass(Duration.ofSeconds(20));
        assertThat(node.events).containsExactly("refuse", "close", "refresh", "refresh");

        observe(500);

        assertThat(guard.state()).isEqualTo(DiskGuard.State.LOW);
    }

    @Test
    void nodeThatIsNotNeededReopensToPurgeALargeLog() {
        node.isNeeded = false;
        node.logBytes = 400;
        fillUntilClosed();

        pass(Duration.ofSeconds(2));

        assertThat(guard.state()).isEqualTo(DiskGuard.State.LOW);
    }

    @Test
    void nodeWhoseRefreshFailedAfterDeletingFilesReopensOnlyIfItIsNeeded() {
        node.isNeeded = false;
        fillUntilClosed();
        node.isIncomplete = true;
        node.free = 1_500;

        pass(Duration.ofSeconds(20));
        assertThat(node.events).containsExactly("refuse", "close", "refresh", "refresh");

        node.isNeeded = true;
        pass(Duration.ofSeconds(1));
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void incompleteNodeReopensWhenTwiceTheLimitIsFree() {
        node.isNeeded = false;
        fillUntilClosed();
        node.isIncomplete = true;
        node.free = 1_600;

        pass(Duration.ofSeconds(1));

        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void processThatStartsOnAFullDiskUsesMostOfTheReserve() throws Exception {
        node.reserved = RESERVE;

        guard.beforeStart(time -> fail("the start waited"));
        assertThat(node.free).isEqualTo(RESERVE / 4 * 3);
        observe(RESERVE / 4);

        assertThat(node.events).containsExactly("refuse");
    }

    @Test
    void producersLeaveRoomForACompaction() {
        var compacting = new DiskGuard(new DiskSpace(() -> node.free, 800, () -> 1_000), node, node, () -> nanos);
        node.reserved = RESERVE;

        node.free = 1_800;
        compacting.tick();
        assertThat(node.events).isEmpty();
        node.free = 1_799;
        compacting.tick();
        assertThat(node.events).containsExactly("refuse");
    }

    @Test
    void nodeWhoseLogsHaveUsedUpTheReserveDeletesAsFewAsItNeeds() {
        fillUntilClosed();
        node.reserved = 0;
        node.free = 0;
        node.logFiles = 9;

        pass(Duration.ofSeconds(2));

        assertThat(node.events).contains("open");
        assertThat(node.logFiles).isEqualTo(4);
    }

    @Test
    void processThatStartsWithoutAnyRoomWaitsForIt() throws Exception {
        guard.beforeStart(time -> node.free++);

        assertThat(node.free).isEqualTo(space.startMinFreeBytes()).isPositive();
    }

    @Test
    void retriesFailedActionAndLogsItOnce() {
        var lines = new ArrayList<String>();
        var log = (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    lines.add(method.getName() + " " + arguments[0]);
                    return null;
                });
        var troubled = new DiskGuard(space, node, node, () -> nanos, log);
        node.free = 50;
        troubled.tick();
        var closed = List.copyOf(lines);
        node.failing = true;
        node.free = 2_000;
        for (int i = 0; i < 100; i++) {
            troubled.tick();
        }

        assertThat(troubled.state()).isEqualTo(DiskGuard.State.CLOSED);
        assertThat(closed).hasSize(2);
        assertThat(lines).hasSize(3).last().asString().startsWith("warn").contains("will retry");

        node.failing = false;
        troubled.tick();

        assertThat(troubled.state()).isEqualTo(DiskGuard.State.ROOMY);
        assertThat(lines.subList(3, lines.size())).allMatch(line -> line.startsWith("info"));
    }

    private void fillUntilClosed() {
        observe(5_000);
        observe(199);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
    }

    private void observe(long free) {
        node.free = free;
        guard.tick();
    }

    private void pass(Duration time) {
        for (var second = 0; second < time.toSeconds(); second++) {
            nanos += Duration.ofSeconds(1).toNanos();
            guard.tick();
        }
    }

    /** A node whose free space the test controls. The reserve counts as used space. */
    private static final class FakeNode implements DiskGuard.Reserve, DiskGuard.Actions {
        final List<String> events = new ArrayList<>();
        long free;
        long logBytes;
        long reserved;
        int logFiles;
        boolean failing;
        boolean isIncomplete;
        boolean isNeeded = true;

        @Override
        public long bytes() {
            return reserved;
        }

        @Override
        public void resize(long bytes) {
            free -= bytes - reserved;
            reserved = bytes;
        }

        @Override
        public boolean isNeeded() {
            return isNeeded;
        }

        @Override
        public boolean isIncomplete() {
            return isIncomplete;
        }

        @Override
        public long logBytes() {
            return logBytes;
        }

        @Override
        public boolean deleteOldestLog() {
            if (logFiles == 0) {
                return false;
            }
            logFiles--;
            free += 10;
            return true;
        }

        @Override
        public void refresh() {
            events.add("refresh");
        }

        @Override
        public void rejectSends(String reason) {
            events.add("refuse");
        }

        @Override
        public void allowSends() {
            events.add("allow");
        }

        @Override
        public void close(String reason) {
            events.add("close");
        }

        @Override
        public void open() throws IOException {
            if (failing) {
                throw new IOException("a port in use");
            }
            events.add("open");
        }
    }
}
