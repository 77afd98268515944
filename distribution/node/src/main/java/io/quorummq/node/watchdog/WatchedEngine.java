/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import io.quorummq.control.shard.EngineTerm;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.leadership.LogWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The engine of one leadership of one shard, with what the watchdog can do to it. */
interface WatchedEngine {
    String shard();

    EngineTerm.Phase phase();

    LogWriter.Progress logProgress();

    /** Works like {@link EngineTerm#probe}. */
    void probe(Consumer<String> next) throws InterruptedException;

    boolean hasEnded();

    /** Stops the engine gracefully and transfers the leadership, which this node then never takes again. May block. */
    CompletableFuture<Void> retire();

    /** Gives up the leadership without waiting for the engine. May block. */
    void abdicate(String reason);

    /** The engine of a shard on this node. */
    record OfShard(Shard owner, EngineTerm term) implements WatchedEngine {
        @Override
        public String shard() {
            return owner.name();
        }

        @Override
        public EngineTerm.Phase phase() {
            return term.phase();
        }

        @Override
        public LogWriter.Progress logProgress() {
            return term.log().progress();
        }

        @Override
        public void probe(Consumer<String> next) throws InterruptedException {
            term.probe(next);
        }

        @Override
        public boolean hasEnded() {
            return term.hasEnded();
        }

        @Override
        public CompletableFuture<Void> retire() {
            return owner.raft().retire();
        }

        @Override
        public void abdicate(String reason) {
            term.log().fence(reason);
            owner.leaderBroker().failFirstActivation(reason);
            owner.running().ifPresent(member -> member.abdicate(reason));
        }
    }
}
