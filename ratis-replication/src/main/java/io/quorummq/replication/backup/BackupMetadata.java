/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The metadata of a backup, stored in {@code backup.properties}. The file is written last, so its presence means that
 * the backup is complete.
 *
 * <p>A backup of one shard has format 1, with the files beside the metadata. A backup of several shards has format 2,
 * with a directory for each shard. Those directories have no metadata, so that none can be restored alone.
 *
 * @param shards the state of each shard, in the order of their numbers
 */
public record BackupMetadata(UUID cluster, List<TableHash> shards, Instant taken) {
    /** The name of the file. */
    public static final String FILE = "backup.properties";

    private static final String ONE_SHARD_FORMAT = "1";
    private static final String SHARDED_FORMAT = "2";
    private static final String CHECK = "check=";

    /** Makes a defensive copy of the list. */
    public BackupMetadata {
        shards = List.copyOf(shards);
        if (shards.isEmpty()) {
            throw new IllegalArgumentException("a backup has at least one shard");
        }
    }

    /** Returns a SHA-256 hash that identifies the contents of all shards. */
    public String hash() {
        return hashOf(shards);
    }

    /** Returns the index of the last log entry of each shard. */
    public List<Long> indexes() {
        return shards.stream().map(shard -> shard.position().index()).toList();
    }

    /** Returns the latest generation of the shards. */
    public Generation generation() {
        return Generation.latestOf(indexes());
    }

    /** Combines the hashes of a cluster's shards. */
    public static String hashOf(List<TableHash> shards) {
        return shards.size() == 1
                ? shards.get(0).sha256()
                : sha256(shards.stream().map(TableHash::sha256).collect(Collectors.joining("\n")));
    }

    /** Returns the directory of a shard in a backup of the given number of shards. */
    static Path directoryOf(Path backup, int shard, int count) {
        return count == 1 ? backup : backup.resolve("shard-" + shard);
    }

    private static String keyPrefix(int shard, int count) {
        return count == 1 ? "" : "shard." + shard + ".";
    }

    void write(Path directory) throws IOException {
        var count = shards.size();
        var lines = new StringJoiner("\n", "", "\n")
                .add("format=" + (count == 1 ? ONE_SHARD_FORMAT : SHARDED_FORMAT))
                .add("cluster=" + cluster)
                .add(count == 1 ? "shard=0" : "shards=" + count);
        for (var shard = 0; shard < count; shard++) {
            var prefix = keyPrefix(shard, count);
            var state = shards.get(shard);
            lines.add(prefix + "term=" + state.position().term())
                    .add(prefix + "index=" + state.position().index())
                    .add(prefix + "hash=" + state.sha256());
        }
        var text = lines.add("taken=" + taken).toString();
        var whole = text + CHECK + sha256(text) + "\n";
        SyncedFiles.replace(directory.resolve(FILE), whole.getBytes(StandardCharsets.UTF_8));
        SyncedFiles.syncDirectory(directory);
    }

    /**
     * Reads the metadata of a backup.
     *
     * @throws IOException if the directory holds no complete backup that this version can read; the message gives
     *     the reason
     */
    public static BackupMetadata read(Path directory) throws IOException {
        var file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            throw new IOException(directory + " holds no backup, or one that was not finished: there is no " + FILE
                    + newestBackupIn(directory)
                            .map(newest -> "; specify one of the backups in it, such as the newest: " + newest)
                            .orElse(""));
        }
        var text = Files.readString(file);
        var check = text.indexOf(CHECK);
        if (check < 0 || !text.substring(check).strip().equals(CHECK + sha256(text.substring(0, check)))) {
            throw new IOException(file + " is damaged: its checksum does not match");
        }
        var values = new HashMap<String, String>();
        text.substring(0, check).lines().forEach(line -> {
            var equals = line.indexOf('=');
            values.put(line.substring(0, Math.max(0, equals)), line.substring(equals + 1));
        });
        var format = value(values, "format", file);
        if (!format.equals(ONE_SHARD_FORMAT) && !format.equals(SHARDED_FORMAT)) {
            throw new IOException(file + " has format " + format + ", but this version supports formats "
                    + ONE_SHARD_FORMAT + " and " + SHARDED_FORMAT + "; use a newer version of QuorumMQ");
        }
        try {
            var count = format.equals(ONE_SHARD_FORMAT) ? 1 : Integer.parseInt(value(values, "shards", file));
            var shards = new ArrayList<TableHash>();
            for (var shard = 0; shard < count; shard++) {
                var prefix = keyPrefix(shard, count);
                var position = new LogPosition(
                        Long.parseLong(value(values, prefix + "term", file)),
                        Long.parseLong(value(values, prefix + "index", file)));
                shards.add(new TableHash(position, value(values, prefix + "hash", file)));
            }
            return new BackupMetadata(
                    UUID.fromString(value(values, "cluster", file)),
                    shards,
                    Instant.parse(value(values, "taken", file)));
        } catch (RuntimeException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Finds a backup in a directory of backups. A scheduled backup is named *.partial until it has been verified. */
    private static Optional<Path> newestBackupIn(Path directory) {
        try (var entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.toString().endsWith(ScheduledBackup.PARTIAL))
                    .filter(entry -> Files.exists(entry.resolve(FILE)))
                    .max(Comparator.comparing(BackupMetadata::takenOrEpoch));
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    private static Instant takenOrEpoch(Path backup) {
        try {
            return read(backup).taken();
        } catch (IOException damaged) {
            return Instant.EPOCH;
        }
    }

    private static String value(Map<String, String> values, String key, Path file) throws IOException {
        var value = values.get(key);
        if (value == null) {
            throw new IOException(file + " has no " + key + " entry, so the backup cannot be used");
        }
        return value;
    }

    private static String sha256(String text) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
