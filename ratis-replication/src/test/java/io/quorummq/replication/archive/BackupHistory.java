/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileTrees;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.OfflineBackup;
import io.quorummq.replication.backup.ScheduledBackup;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.consensus.CommittedEntry;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the backup directory of a random history, and keeps a model of it. The cluster passes through numbered states, one per
 * minute. Each backup, and each record of an archive, leads to a state.
 */
final class BackupHistory {
    static final FileName TEXT = new FileName("text");

    static final UUID CLUSTER = new UUID(7, 7);
    private static final int STEPS = 14;

    /** The log of each shard in each state. An entry is the number of the state that wrote it. */
    final List<List<List<Integer>>> states = new ArrayList<>();

    final List<Link> links = new ArrayList<>();
    private final Path root;
    private final Random random;
    private final Map<String, ArchiveLog> archives = new TreeMap<>();

    /**
     * A way to a state.
     *
     * @param from the state that it continues, or none for a full copy
     * @param needs the files and directories that must be intact, each up to an offset
     */
    record Link(List<Integer> from, int to, Map<Path, Long> needs) {}

    BackupHistory(Path root, Random random) throws IOException {
        this.root = root;
        this.random = random;
        states.add(List.of(List.of(0)));
        var first = backUp();
        for (var node : random.nextBoolean() ? List.of("n1") : List.of("n1", "n2")) {
            archives.put(
                    node,
                    ArchiveLog.after(
                            new BackupFiles(first), root.resolve("archive-" + node), WriteGuard.NONE, () -> 0));
        }
        while (states.size() < STEPS) {
            step();
        }
        for (var log : archives.values()) {
            log.finish();
        }
    }

    static long millisOf(int state) {
        return (state + 1) * 60_000L;
    }

    private int now() {
        return states.size() - 1;
    }

    private void step() throws IOException {
        var goesBack = random.nextInt(15) == 0;
        var before = states.get(goesBack ? random.nextInt(states.size()) : now());
        var number = states.size();
        var next = new ArrayList<>(before.stream()
                .map(log -> Stream.concat(log.stream(), Collections.nCopies(1 + random.nextInt(2), number).stream())
                        .toList())
                .toList());
        if (next.size() < 3 && random.nextInt(8) == 0) {
            next.add(List.of(number));
        }
        states.add(next);
        for (var node : List.copyOf(archives.keySet())) {
            var isNew = goesBack || random.nextInt(15) == 0;
            if (isNew) {
                archives.get(node).finish();
                archives.put(node, open(root.resolve("archive-" + node + "-" + number)));
            }
            record(archives.get(node), isNew ? List.of() : before);
            if (random.nextBoolean()) {
                archives.get(node).finish();
                archives.put(node, open(archives.get(node).directory()));
            }
        }
        if (random.nextInt(5) == 0) {
            backUp();
        }
    }

    private ArchiveLog open(Path directory) throws IOException {
        return new ArchiveLog(directory, CLUSTER, ArchivePosition.EMPTY, WriteGuard.NONE, () -> 0);
    }

    /** Archives the entries since the last state, and copies the shards that are new. */
    private void record(ArchiveLog archive, List<List<Integer>> before) throws IOException {
        var needs = new HashMap<Path, Long>();
        var entries = new ArrayList<ShippedEntry>();
        for (var shard = 0; shard < states.get(now()).size(); shard++) {
            var log = states.get(now()).get(shard);
            if (shard < before.size()) {
                for (var place = before.get(shard).size(); place < log.size(); place++) {
                    entries.add(ShippedEntry.of(shard, entry(log, place), null));
                }
            } else {
                var base = new ShardBase(shard, log.size(), millisOf(now()));
                new Origin(log).copyTo(new LocalDisk(base.directoryIn(archive.directory())));
                archive.append(base);
                needs.put(base.directoryIn(archive.directory()), Long.MAX_VALUE);
            }
        }
        archive.append(new LogBatch(entries, millisOf(now()), true, 0, Set.of()));
        var segment = new ArchiveSegment(archive.directory(), archive.segmentNumber(), CLUSTER);
        needs.put(segment.closedFile(), Files.size(segment.openFile()));
        links.add(new Link(before.isEmpty() ? List.of() : List.of(now() - 1), now(), needs));
    }

    private Path backUp() throws IOException {
        var path = backUp(root, now(), states.get(now()));
        links.add(new Link(List.of(), now(), Map.of(path, Long.MAX_VALUE)));
        return path;
    }

    static Path backUp(Path root, int state, List<List<Integer>> logs) throws IOException {
        var time = Instant.ofEpochMilli(millisOf(state));
        var path = root.resolve(ScheduledBackup.TIME.format(time) + "-n1" + ScheduledBackup.suffixOf(CLUSTER));
        try (var backup = new OfflineBackup(path)) {
            for (var log : logs) {
                backup.add(new Origin(log));
            }
            backup.finish(CLUSTER, time);
        }
        return path;
    }

    /** Restores into a temporary directory, and returns the text of each shard. */
    static List<String> restore(PointInTimeRestore planned, Path target) throws IOException {
        var count = planned.into(shard -> target.resolve("shard-" + shard))
                .indexes()
                .size();
        var texts = new ArrayList<String>();
        while (texts.size() < count) {
            try (var stored = StoredBackup.open(LocalDisk.forReading(target.resolve("shard-" + texts.size())))) {
                texts.add(stored.text(TEXT).orElseThrow());
            }
        }
        FileTrees.delete(target);
        return texts;
    }

    /** Returns the text that each shard has in a state. */
    List<String> textsOf(int state) {
        return states.get(state).stream()
                .map(log -> log.stream()
                        .map(writer -> Character.toString('a' + writer))
                        .collect(Collectors.joining()))
                .toList();
    }

    static CommittedEntry entry(List<Integer> log, int place) {
        var write = new FileOperation.Write(
                FileId.FIRST, place, ByteBuffer.wrap(new byte[] {(byte) ('a' + log.get(place))}));
        List<FileOperation> operations =
                place == 0 ? List.of(new FileOperation.Create(FileId.FIRST, TEXT), write) : List.of(write);
        return new CommittedEntry(
                new LogPosition(1, place + 1L),
                new Entry(1, place + 1L, millisOf(log.get(place)), operations).encode());
    }

    /** A shard whose entries were written in these states. */
    record Origin(List<Integer> log) implements ShardOrigin {
        @Override
        public LogPosition position() {
            return new LogPosition(1, log.size());
        }

        @Override
        public Optional<Instant> time() {
            return Optional.empty();
        }

        @Override
        public TableHash copyTo(Disk disk) {
            try (var store = Store.open(disk, StoreSettings.DEFAULT)) {
                store.recover(-1);
                IntStream.range(0, log.size())
                        .forEach(place -> entry(log, place).applyTo(store));
                store.checkpoint().finish();
                return store.tableHash().get();
            }
        }
    }
}
