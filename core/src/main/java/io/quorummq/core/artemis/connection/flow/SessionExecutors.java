/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.activemq.artemis.utils.actors.ProcessorBase;
import org.jspecify.annotations.Nullable;

/** The executors in which messages of one connection wait to be routed. Artemis does not limit their queues. */
public final class SessionExecutors {
    private final List<ProcessorBase<?>> busy = new ArrayList<>(1);

    /** Tracks an executor that has been given a message, until it becomes idle. */
    void add(@Nullable Object executor) {
        if (executor instanceof ProcessorBase<?> processor && !busy.contains(processor)) {
            busy.add(processor);
        }
    }

    boolean areIdle() {
        busy.removeIf(SessionExecutors::isIdle);
        return busy.isEmpty();
    }

    /**
     * Returns whether an executor is idle. Its state alone is not enough, because an executor that has tasks but is
     * still waiting for a thread is not in the running state.
     */
    public static boolean isIdle(@Nullable Object executor) {
        return !(executor instanceof ProcessorBase<?> processor)
                || (((Queue<?>) ArtemisFields.EXECUTOR_TASKS.get(processor)).isEmpty()
                        && processor.status() != ProcessorBase.STATE_RUNNING);
    }
}
