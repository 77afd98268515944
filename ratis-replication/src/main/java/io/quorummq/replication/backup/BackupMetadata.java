/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;

/**
 * The metadata of a backup, stored in {@code backup.properties}. The file is written last, so its presence means that
 * the backup is complete.
 */
public record BackupMetadata(UUID cluster, String shard, TableHash state, Instant taken) {
    /** The name of the file. */
    public static final String FILE = "backup.properties";

    static final int FORMAT = 1;

    private static final String CHECK = "check=";

    void write(Path directory) throws IOException {
        var text = String.join(
                        "\n",
                        "format=" + FORMAT,
                        "cluster=" + cluster,
                        "shard=" + shard,
                        "term=" + state.position().term(),
                        "index=" + state.position().index(),
                        "hash=" + state.sha256(),
                        "taken=" + taken)
                + "\n";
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
    static BackupMetadata read(Path directory) throws IOException {
        var file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            throw new IOException(directory + " holds no backup, or one that was not finished: there is no " + FILE);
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
        if (!format.equals(String.valueOf(FORMAT))) {
            throw new IOException(file + " has format " + format + ", but this version supports format " + FORMAT
                    + "; use a newer version of QuorumMQ");
        }
        try {
            var position = new LogPosition(
                    Long.parseLong(value(values, "term", file)), Long.parseLong(value(values, "index", file)));
            return new BackupMetadata(
                    UUID.fromString(value(values, "cluster", file)),
                    value(values, "shard", file),
                    new TableHash(position, value(values, "hash", file)),
                    Instant.parse(value(values, "taken", file)));
        } catch (RuntimeException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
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
