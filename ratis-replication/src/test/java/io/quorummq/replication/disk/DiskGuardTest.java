/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

final class DiskGuardTest {
    private static final DiskGuard.DiskThresholds LEVELS = new DiskGuard.DiskThresholds(800, 200, 100);

    private final FakeFreeSpaceDisk disk = new FakeFreeSpaceDisk();
    private final DiskGuard guard = new DiskGuard(disk::free, LEVELS, disk, disk);

    @Test
    void onlyAllocatesReserveWhileSpaceIsSufficient() {
        disk.free = 5_000;
        guard.tick();
        guard.tick();

        assertThat(disk.events).isEmpty();
        assertThat(disk.reserved).isTrue();
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void rejectsSendsBelowLowThresholdAndResumesWellAboveIt() {
        disk.free = 799;
        guard.tick();
        disk.free = 899;
        guard.tick();
        assertThat(disk.events).containsExactly("refuse");

        disk.free = 900;
        guard.tick();

        assertThat(disk.events).containsExactly("refuse", "allow");
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void releasesReserveAndLeadershipBeforeClosing() {
        disk.free = 5_000;
        guard.tick();
        disk.free = 199;
        guard.tick();

        assertThat(disk.reserved).isFalse();
        assertThat(disk.events).containsExactly("refuse", "make room");
        assertThat(disk.free()).isEqualTo(299);
        assertThat(guard.state()).isEqualTo(DiskGuard.State.SHORT);

        disk.free -= 100;
        guard.tick();

        assertThat(disk.events).containsExactly("refuse", "make room", "close");
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
    }

    @Test
    void closedNodeReopensWhenThereIsSpaceForReserveToo() {
        disk.free = 50;
        guard.tick();
        guard.tick();
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);
        disk.free = 999;
        guard.tick();
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);

        disk.free = 1_000;
        guard.tick();

        assertThat(disk.events).containsExactly("refuse", "make room", "close", "open", "allow");
        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
        assertThat(disk.reserved).isTrue();
    }

    @Test
    void retriesFailedAction() {
        disk.free = 50;
        guard.tick();
        disk.failing = true;
        disk.free = 2_000;
        guard.tick();
        assertThat(guard.state()).isEqualTo(DiskGuard.State.CLOSED);

        disk.failing = false;
        guard.tick();

        assertThat(guard.state()).isEqualTo(DiskGuard.State.ROOMY);
    }

    @Test
    void logsRepeatedFailureOnce() {
        var lines = new ArrayList<String>();
        var log = (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    lines.add(method.getName() + " " + arguments[0]);
                    return null;
                });
        var troubled = new DiskGuard(disk::free, LEVELS, disk, disk, log);
        disk.free = 50;
        troubled.tick();
        var closed = List.copyOf(lines);
        disk.failing = true;
        disk.free = 2_000;
        for (int i = 0; i < 100; i++) {
            troubled.tick();
        }

        assertThat(closed).hasSize(3);
        assertThat(lines).hasSize(4).last().asString().startsWith("warn").contains("will retry");

        disk.failing = false;
        troubled.tick();

        assertThat(lines.subList(4, lines.size())).allMatch(line -> line.startsWith("info"));
    }

    @Test
    void rejectsInvalidThresholds() {
        assertThatThrownBy(() -> new DiskGuard.DiskThresholds(100, 100, 0))
                .hasMessageContaining("low must be above critical");
    }

    @Test
    void reserveFileAllocatesItsFullSize(@TempDir Path directory) throws Exception {
        var file = directory.resolve("reserve");
        var reserve = new ReserveFile(file, (1 << 20) + 17);

        reserve.allocate();
        reserve.allocate();
        assertThat(file).hasSize((1 << 20) + 17);

        reserve.release();
        assertThat(file).doesNotExist();
    }

    /** A fake disk whose free space the test controls. The reserve counts as used space. */
    private static final class FakeFreeSpaceDisk implements DiskGuard.Reserve, DiskGuard.Actions {
        final List<String> events = new ArrayList<>();
        long free;
        boolean reserved;
        boolean failing;

        long free() {
            return free;
        }

        @Override
        public void allocate() throws IOException {
            reserved = true;
        }

        @Override
        public void release() {
            if (reserved) {
                reserved = false;
                free += LEVELS.reserveBytes();
            }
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
        public void reclaimSpace() {
            events.add("make room");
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
