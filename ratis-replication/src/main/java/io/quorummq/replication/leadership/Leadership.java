/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Represents one node's leadership during one Raft term, together with the log writer that is fenced (barred from
 * writing) when the leadership ends.
 */
public final class Leadership {
    private final long term;
    private final LogWriter log;
    private boolean serving;

    Leadership(
            long term,
            BiFunction<Long, Consumer<FencedException>, LogWriter> writers,
            BiConsumer<Leadership, FencedException> onFenced) {
        this.term = term;
        this.log = writers.apply(term, reason -> onFenced.accept(this, reason));
    }

    /** Returns the Raft term, which is unique among all leaderships of this group. */
    public long term() {
        return term;
    }

    /** Returns the writer for the Raft log. It is fenced when leadership is lost. */
    public LogWriter log() {
        return log;
    }

    boolean isServing() {
        return serving;
    }

    void setServing(boolean serving) {
        this.serving = serving;
    }

    @Override
    public String toString() {
        return "leadership in term " + term;
    }
}
