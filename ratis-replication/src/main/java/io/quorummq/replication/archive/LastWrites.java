/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.SyncedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The cluster time of the last write of each shard in an archive, or 0 if it is unknown. It identifies the shard's history,
 * which index and term do not after a return to an earlier disk. A file carries the times from one segment to the next.
 */
final class LastWrites {
    private static final Pattern LINE = Pattern.compile("(\\d{1,2}) (\\d{1,18}) (\\d{1,18})\n");

    private final Path file;
    private final Map<Integer, Long> millis = new HashMap<>();

    LastWrites(Path archive) {
        file = archive.resolve("last-writes.open");
    }

    void accept(ArchiveRecord record) {
        if (record instanceof ShardBase base) {
            millis.put(base.shard(), base.millis());
        } else if (record instanceof LogBatch batch) {
            batch.entries().stream()
                    .filter(entry -> entry.millis() > 0)
                    .forEach(entry -> millis.put(entry.shard(), entry.millis()));
        }
    }

    void set(List<Long> times) {
        millis.clear();
        IntStream.range(0, times.size()).forEach(shard -> millis.put(shard, times.get(shard)));
    }

    void setIfUnknown(int shard, long time) {
        millis.putIfAbsent(shard, time);
    }

    List<Long> at(ArchivePosition position) {
        return IntStream.range(0, position.indexes().size())
                .mapToObj(shard -> millis.getOrDefault(shard, 0L))
                .toList();
    }

    /** Adopts the times that were saved at the indexes of this position. */
    void load(ArchivePosition position) throws IOException {
        LINE.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "")
                .results()
                .forEach(line -> {
                    var shard = Integer.parseInt(line.group(1));
                    if (Long.parseLong(line.group(2)) == ArchivePosition.indexOf(position.indexes(), shard)) {
                        millis.put(shard, Long.valueOf(line.group(3)));
                    }
                });
    }

    void save(ArchivePosition position) throws IOException {
        var text = new StringBuilder();
        millis.forEach((shard, time) ->
                text.append(shard + " " + ArchivePosition.indexOf(position.indexes(), shard) + " " + time + "\n"));
        SyncedFiles.replace(file, text.toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
