/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import org.apache.activemq.artemis.utils.ExecutorFactory;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.apache.activemq.artemis.utils.actors.OrderedExecutor;

/**
 * Provides executors that make a journal append records on the calling thread. Artemis hands each record to another
 * thread and usually waits for it. That pays off when an append writes to disk, but here an append only passes the
 * bytes on.
 */
final class JournalExecutorFactory implements ExecutorFactory {
    /** A starting journal requests three executors, in this order: for its files, for compaction, and for appending. */
    private static final int ASKED_FOR = 3;

    private final ExecutorFactory engine;
    private final ArtemisExecutor appends = new OrderedExecutor(Runnable::run);
    private final ArtemisExecutor compactions;
    private int asked;

    /**
     * Creates the factory.
     *
     * @param engine provides the executors for long-running work
     */
    JournalExecutorFactory(ExecutorFactory engine) {
        this.engine = engine;
        compactions = engine.getExecutor();
    }

    @Override
    public synchronized ArtemisExecutor getExecutor() {
        asked++;
        return switch (asked % ASKED_FOR) {
            case 1 -> engine.getExecutor();
            case 2 -> compactions;
            default -> appends;
        };
    }

    ArtemisExecutor compactions() {
        return compactions;
    }

    ArtemisExecutor appends() {
        return appends;
    }
}
