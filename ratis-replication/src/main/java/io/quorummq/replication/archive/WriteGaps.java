/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The periods between the leaders of a shard, in which nothing was written. A return to an earlier disk begins with a new leader,
 * so the lost writes fall into such a period. That identifies a history even after the log has been purged, as far back as the
 * oldest period.
 *
 * @param text one line per period, the newest first
 */
public record WriteGaps(String text) {
    public static final FileName FILE = new FileName("cluster/write-gaps");

    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");
    private static final int GAPS_MAX = 500;

    /** Reads the periods of a store. There are none if the file is missing or has just been replaced. */
    public static WriteGaps of(Store store) {
        try {
            var file = store.table().find(FILE);
            if (file.isEmpty()) {
                return new WriteGaps("");
            }
            var bytes = ByteBuffer.allocate(Math.toIntExact(store.table().length(file.get())));
            store.read(file.get(), 0, bytes);
            return new WriteGaps(StandardCharsets.UTF_8.decode(bytes.flip()).toString());
        } catch (IllegalArgumentException replaced) {
            return new WriteGaps("");
        }
    }

    /** Adds the period between two cluster times, and drops the oldest if there are too many. */
    public WriteGaps with(long fromMillis, long untilMillis) {
        return new WriteGaps(fromMillis + " " + untilMillis + "\n"
                + LINE.matcher(text)
                        .results()
                        .limit(GAPS_MAX - 1)
                        .map(MatchResult::group)
                        .collect(Collectors.joining()));
    }

    /**
     * Returns whether the shard has the last write of a copy.
     *
     * @param copyMillis the cluster time of the copy's last write, or 0 if it is unknown
     * @param shardMillis the cluster time of the shard's last write
     */
    public HistoryVerdict verdictOn(long copyMillis, long shardMillis) {
        if (copyMillis >= shardMillis) {
            return copyMillis == shardMillis ? HistoryVerdict.SAME : HistoryVerdict.DIVERGED;
        }
        var verdict = HistoryVerdict.UNKNOWN;
        for (var gap = LINE.matcher(text); gap.find(); ) {
            var from = Long.parseLong(gap.group(1));
            if (from < copyMillis && copyMillis < Long.parseLong(gap.group(2))) {
                return HistoryVerdict.DIVERGED;
            }
            if (from <= copyMillis) {
                verdict = HistoryVerdict.SAME;
            }
        }
        return verdict;
    }
}
