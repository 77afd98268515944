/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The periods between the leaders of a shard, in which nothing was written. A return to an earlier disk begins with a new leader,
 * so the lost writes fall into such a period. That identifies another history even after the log has been purged.
 */
public final class WriteGaps {
    private static final FileName FILE = new FileName("cluster/write-gaps");
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");
    private static final int GAPS_MAX = 500;

    private WriteGaps() {}

    /** Records the time since the last write. Must precede all other writes of a leader. */
    public static void record(LeaderFiles files, Shard shard, FeatureLevel level) throws IOException {
        var lastWrite = shard.state().store().clockMillis();
        if (lastWrite > 0 && level.allows(FeatureLevel.VERIFIED_COPIES)) {
            var earlier = gapsOf(shard.state().store())
                    .limit(GAPS_MAX - 1)
                    .map(MatchResult::group)
                    .collect(Collectors.joining());
            var text = lastWrite + " " + shard.clock().millis() + "\n" + earlier;
            BackgroundTasks.logFailure(files.replace(FILE, UTF_8.encode(text)), "recording the start of a leader");
        }
    }

    /** Returns whether the store's history certainly has no write at this cluster time. */
    static boolean include(Store store, long millis) {
        return gapsOf(store)
                .anyMatch(gap -> Long.parseLong(gap.group(1)) < millis && millis < Long.parseLong(gap.group(2)));
    }

    private static Stream<MatchResult> gapsOf(Store store) {
        return LINE.matcher(new ClusterFiles(() -> store).text(FILE).orElse("")).results();
    }
}
