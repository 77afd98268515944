/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import static io.quorummq.replication.archive.HistoryVerdict.DIVERGED;
import static io.quorummq.replication.archive.HistoryVerdict.SAME;
import static io.quorummq.replication.archive.HistoryVerdict.UNKNOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.archive.HistoryVerdict;
import io.quorummq.replication.archive.WriteGaps;
import io.quorummq.replication.consensus.CommittedEntry;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.RaftStatus;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the verdicts of a leader whose log begins with an entry without a write, at index 0. */
final class HistoryCheckTest {
    private static final long TERM = 2;

    private final MemoryLog log = new MemoryLog();
    private long nanos;
    private final HistoryCheck check = new HistoryCheck(() -> nanos);
    private Store store;
    private long next;
    private long sequence;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = Store.open(new LocalDisk(directory), StoreSettings.DEFAULT);
        store.recover(-1);
        skip(1);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 100, SAME", "2, 100, SAME", "3, 300, SAME", "0, 0, SAME",
        "1, 150, DIVERGED", "3, 100, DIVERGED", "0, 50, DIVERGED", "2, 0, UNKNOWN"
    })
    void logDecidesWhileItHasTheReadersEntry(long index, long lastWrite, HistoryVerdict expected) throws IOException {
        write(100);
        skip(1);
        write(300);
        write(400);

        assertThat(compare(index, lastWrite)).isEqualTo(expected);
    }

    @Test
    void entryOfAnEarlierTermIsNoWrite() throws IOException {
        write(100);
        append(new Entry(TERM - 1, 9, 200, List.of()).encode());
        write(300);

        assertThat(compare(2, 100)).isEqualTo(SAME);
    }

    @ParameterizedTest
    @CsvSource({
        "100, UNKNOWN", "200, SAME", "250, DIVERGED", "300, SAME", "350, SAME",
        "450, DIVERGED", "550, SAME", "600, SAME", "700, DIVERGED", "0, UNKNOWN"
    })
    void gapsDecideAsFarBackAsTheyReachOnceTheLogIsPurged(long lastWrite, HistoryVerdict expected) throws IOException {
        writeGaps(600, new WriteGaps("").with(200, 300).with(400, 500));
        log.entries.clear();

        assertThat(compare(1, lastWrite)).isEqualTo(expected);
    }

    @Test
    void gapThatWasDroppedFromTheListProvesNothing() throws IOException {
        var gaps = new WriteGaps("");
        for (var leader = 1; leader <= 501; leader++) {
            gaps = gaps.with(10L * leader, 10L * leader + 5);
        }
        writeGaps(9000, gaps);
        log.entries.clear();

        assertThat(compare(1, 12)).isEqualTo(UNKNOWN);
        assertThat(compare(1, 22)).isEqualTo(DIVERGED);
    }

    @Test
    void idleShardNeedsNeitherLogNorGaps() throws IOException {
        write(100);
        skip(200);
        assertThat(compare(200, 100)).isEqualTo(SAME);
        assertThat(compare(200, 90)).isEqualTo(UNKNOWN);

        log.entries.clear();
        assertThat(compare(200, 100)).isEqualTo(SAME);
        assertThat(compare(200, 90)).isEqualTo(UNKNOWN);
    }

    @Test
    void readerAheadOfTheLeaderHasDivergedOnlyIfTheLeaderKeepsItsMajority() throws IOException {
        write(100);
        assertThat(compare(5, 200)).isEqualTo(UNKNOWN);

        nanos += Duration.ofSeconds(4).toNanos();

        assertThat(check.compare(5, 200, status(), Duration.ofSeconds(2), log, store))
                .isEqualTo(UNKNOWN);
        assertThat(compare(5, 200)).isEqualTo(DIVERGED);
    }

    @Test
    void recoveryOfTheShardIsNoDivergence() throws IOException {
        next = Generation.FIRST.next().start().index();
        writeGaps(600, new WriteGaps("").with(200, 300));

        assertThat(compare(7, 250)).isEqualTo(SAME);
    }

    private HistoryVerdict compare(long index, long lastWrite) throws IOException {
        return check.compare(index, lastWrite, status(), Duration.ZERO, log, store);
    }

    private RaftStatus status() {
        return new RaftStatus("0", true, null, TERM, next - 1, next - 1, next - 1, -1, -1);
    }

    private void writeGaps(long millis, WriteGaps gaps) {
        write(
                millis,
                new FileOperation.Create(FileId.FIRST, WriteGaps.FILE),
                new FileOperation.Write(FileId.FIRST, 0, UTF_8.encode(gaps.text())));
    }

    private void write(long millis, FileOperation... operations) {
        append(new Entry(TERM, ++sequence, millis, List.of(operations)).encode());
    }

    private void skip(int count) {
        for (var i = 0; i < count; i++) {
            append(ByteBuffer.allocate(0));
        }
    }

    private void append(ByteBuffer data) {
        var entry = new CommittedEntry(new LogPosition(TERM, next), data);
        entry.applyTo(store);
        log.entries.put(next++, entry);
    }

    private static final class MemoryLog implements CommittedLog {
        final Map<Long, CommittedEntry> entries = new HashMap<>();

        @Override
        public Optional<CommittedEntry> read(long index) {
            return Optional.ofNullable(entries.get(index));
        }

        @Override
        public Hold hold() {
            return () -> {};
        }

        @Override
        public void redo(Store into, long lastIndex) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long bytesAfter(long index) {
            return 0;
        }

        @Override
        public void retain(String reader, long index, long logBytesMax) {}
    }
}
