/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.trace.TraceCursor;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.trace.TracedMessage;
import java.io.File;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a trace uses limited memory and disk space and reports the events that it has dropped. */
final class TraceLogTest {
    private static final TraceDestination ORDERS = TraceDestination.queue("orders");
    private static final long DISK_MAX = 4L * TraceSegments.BYTES;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long now = 1_000_000;
    private boolean isDiskFull;
    private TraceLog log;

    @TempDir
    Path directory;

    @BeforeEach
    void open() throws Exception {
        var settings = new TraceSettings(Duration.ofSeconds(80), DISK_MAX, Optional.empty(), Map.of());
        log = new TraceLog(
                new TraceSegments(new NIOSequentialFileFactory(directory.toFile(), 1), settings),
                event -> {},
                () -> isDiskFull,
                tasks::add,
                () -> Instant.ofEpochMilli(now));
    }

    @Test
    void eventsAreDroppedAndCountedWhileWriterIsBehind() {
        add(1, TraceLog.WAITING_MAX + 7);
        write();

        assertThat(find(Integer.toString(TraceLog.WAITING_MAX + 1), 0).events()).isEmpty();
        assertThat(find("nobody", 0).dropped()).isEqualTo(7);
    }

    @Test
    void oldestSegmentsAreDeletedAtDiskLimit() {
        for (var first = 1; first < 200_000; first += 10_000) {
            add(first, first + 9_999);
            write();
        }

        assertThat(files().stream().mapToLong(File::length).sum()).isBetween(DISK_MAX / 4, DISK_MAX);
        assertThat(find("1", 0).events()).isEmpty();
        assertThat(find("200000", 0).events()).hasSize(1);
    }

    @Test
    void eventsOfIdleQueueAreFoundByTimeAndExpire() {
        for (var id = 1; id <= 3; id++) {
            add(id, id);
            write();
            now += 30_001;
        }

        assertThat(ids(find("", 0))).containsExactly(2L, 3L);
        assertThat(ids(find("", now - 30_001))).containsExactly(3L);
        now += 90_000;
        write();
        assertThat(files()).isEmpty();
    }

    @Test
    void truncatedBlockDoesNotHideOtherBlocks() throws Exception {
        add(1, 1);
        write();
        add(2, 2);
        write();
        try (var file = FileChannel.open(files().get(0).toPath(), StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 3);
        }
        open();
        add(3, 3);

        assertThat(ids(find("", 0))).containsExactly(1L, 3L);
    }

    @Test
    void traceFreesItsSpaceWhenDiskIsFull() {
        add(1, 1);
        write();
        isDiskFull = true;
        add(2, 3);
        write();
        assertThat(files()).isEmpty();

        isDiskFull = false;
        var full = now;
        now += 5000;
        add(4, 4);
        assertThat(find("2", full, full).dropped()).isEqualTo(2);
    }

    private void add(int first, int last) {
        for (var id = first; id <= last; id++) {
            var sentId =
                    UUID.nameUUIDFromBytes(Integer.toString(id).getBytes(UTF_8)).toString();
            log.add(new TraceEvent(now, TraceStage.STORED, ORDERS, "", new TracedMessage(id, sentId, now), "", ""));
        }
    }

    private void write() {
        log.writeSoon();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private TracePage find(String id, long from) {
        return find(id, from, Long.MAX_VALUE);
    }

    private TracePage find(String id, long from, long to) {
        var page = log.find(ORDERS, new TraceQuery(id, from, to, 100, TraceCursor.FIRST));
        write();
        return page.toCompletableFuture().join();
    }

    private static List<Long> ids(TracePage page) {
        return page.events().stream().map(event -> event.message().id()).toList();
    }

    private List<File> files() {
        return List.of(directory.toFile().listFiles());
    }
}
