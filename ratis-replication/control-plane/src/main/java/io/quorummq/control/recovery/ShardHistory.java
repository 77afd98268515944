/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.message.ShardIds;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a shard continues from an earlier state, after a restore, a forced promotion or a recovery. Each of those changes
 * the cluster ID or the generation, which together identify a history. A replicated file has the ID of the current history, and
 * of the last one that began with a loss.
 */
public record ShardHistory(Shards shards) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardHistory.class);
    private static final FileName FILE = new FileName("cluster/history");
    private static final FileName FIRST_ID = new FileName("cluster/first-id");
    private static final long NO_LOSS = 0;

    /** Records the current history, and returns the ID of the last loss, or 0 if none is known. */
    public static long lastLoss(LeaderFiles files, UUID cluster) throws IOException {
        var current = idOf(files, cluster);
        var stored = files.readAll(FILE);
        if (stored.isPresent() && stored.get().getLong() == current) {
            return stored.get().getLong();
        }
        var loss = stored.isPresent() ? current : NO_LOSS;
        write(files, FILE, current, loss);
        return loss;
    }

    /** Records for the next engine that the writes of another site are lost, and returns whether that is news. */
    public static boolean recordLoss(LeaderFiles files, UUID cluster, long loss) throws IOException {
        var isNew = files.readAll(FILE)
                .filter(stored -> stored.getLong(Long.BYTES) == loss)
                .isEmpty();
        if (isNew) {
            write(files, FILE, idOf(files, cluster), loss);
        }
        return isNew;
    }

    /** Returns the lowest ID that an engine may use. The first leader of each history after the original one chooses it. */
    public long firstStorageId(LeaderFiles files, Shard shard, Instant now) throws IOException {
        // A shard that is added after a restore may have had a namesake in the lost history.
        var generation = Generation.latestOf(List.of(files.appliedIndex(), metadataIndex()));
        if (generation.equals(Generation.FIRST)) {
            return 0;
        }
        var history = idOf(files, shard.cluster());
        var stored = files.readAll(FIRST_ID);
        if (stored.isPresent() && stored.get().getLong() == history) {
            return stored.get().getLong();
        }
        var first = ShardIds.above(generation.storageIdFloor(now), shard.number());
        write(files, FIRST_ID, history, first);
        return first;
    }

    private long metadataIndex() {
        try {
            return shards.metadata().state().store().applied().index();
        } catch (IllegalStateException closed) {
            LOG.debug("Cannot read the generation of shard 0, whose replica is being replaced", closed);
            return 0;
        }
    }

    private static long idOf(LeaderFiles files, UUID cluster) {
        var name = cluster + "/" + Generation.ofIndex(files.appliedIndex());
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits();
    }

    private static void write(LeaderFiles files, FileName name, long history, long value) throws IOException {
        var bytes = ByteBuffer.allocate(2 * Long.BYTES).putLong(history).putLong(value);
        BackgroundTasks.logFailure(files.replace(name, bytes.flip()), "recording the history of a shard");
    }

    /** Declares that the files have every write of the previous history, as they do after a switchover. */
    public static void continueWithoutLoss(LeaderFiles files) throws IOException {
        var file = files.find(FILE);
        if (file.isPresent()) {
            file.get().delete();
        }
    }
}
