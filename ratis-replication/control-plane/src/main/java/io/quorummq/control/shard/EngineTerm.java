/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.replication.leadership.LogWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The life of one leadership's engine, as an observer sees it. Only {@link #probe} can block. */
public final class EngineTerm {
    private final LogWriter log;
    private volatile Phase phase = Phase.STARTING;
    private volatile @Nullable ShardEngine engine;

    /** The phases of an engine, in order. */
    public enum Phase {
        STARTING,
        SERVING,
        STOPPING,
        /** The shard no longer waits for the engine, which may still be stopping in the background. */
        RELEASED
    }

    EngineTerm(LogWriter log) {
        this.log = log;
    }

    public LogWriter log() {
        return log;
    }

    public Phase phase() {
        return phase;
    }

    /** Works like {@link ShardEngine#probe}, and also passes the thread that reports commits to the engine. */
    public void probe(Consumer<String> next) throws InterruptedException {
        var started = engine;
        if (started != null) {
            started.probe(next);
            next.accept("the callbacks of the Raft log");
            log.barrier().join();
        }
    }

    /** Returns whether the engine has stopped and its threads have ended. */
    public boolean hasEnded() {
        var started = engine;
        return phase == Phase.RELEASED && (started == null || started.hasStopped());
    }

    void serve(@Nullable ShardEngine started) {
        engine = started;
        phase = Phase.SERVING;
    }

    void enter(Phase next) {
        phase = next;
    }
}
