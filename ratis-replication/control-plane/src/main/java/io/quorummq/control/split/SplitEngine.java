/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.replication.leadership.LeaderFiles;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The parts of a split that depend on what a shard's engine holds. */
public interface SplitEngine {
    /**
     * What a stopped engine says about a split. The answer is final.
     *
     * @param transactions the journal ids of the tenant's prepared XA transactions
     */
    record Verdict(Optional<String> obstacle, Set<Long> transactions) {}

    /** Describes why the running engine cannot be split as planned, if there is a reason. */
    Optional<String> obstacle(ShardSplit split, LeaderContext leader);

    /** Returns the kind of the {@link #obstacle}. */
    default ErrorKind obstacleKind(ShardSplit split, LeaderContext leader) {
        return ErrorKind.OTHER;
    }

    /** Sets an action that runs after a graceful stop of the engine, while the leader can still write to the log. This may first wait briefly for prepared transactions. */
    void afterStop(ShardSplit split, LeaderContext leader, Consumer<Verdict> action);

    /** Deletes the other side's data while no engine runs. A later leader can repeat this after any interruption. */
    void prune(LeaderFiles files, JournalPruner pruner) throws Exception;
}
