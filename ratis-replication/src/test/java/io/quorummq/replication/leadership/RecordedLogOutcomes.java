/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.state.MemoryState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Records which log operations were committed and which failed, in callback order. */
public final class RecordedLogOutcomes {
    public final List<Long> committed = Collections.synchronizedList(new ArrayList<>());
    public final List<Long> failed = Collections.synchronizedList(new ArrayList<>());

    public LogCallback of(long value) {
        return new LogCallback() {
            @Override
            public void committed() {
                committed.add(value);
            }

            @Override
            public void failed(FencedException reason) {
                failed.add(value);
            }
        };
    }

    /**
     * Appends numbers until the log is fenced or {@code count} have been appended, and returns how many were appended.
     */
    public long append(LogWriter log, long first, long count) throws BacklogFullException {
        for (var i = 0L; i < count; i++) {
            try {
                log.append(MemoryState.number(first + i), of(first + i));
            } catch (FencedException e) {
                return i;
            }
        }
        return count;
    }

    /** Appends {@code count} numbers, and throws if the log is fenced. */
    public void appendAll(LogWriter log, long first, long count) throws FencedException, BacklogFullException {
        for (var i = 0L; i < count; i++) {
            log.append(MemoryState.number(first + i), of(first + i));
        }
    }

    public List<Long> committedSoFar() {
        synchronized (committed) {
            return List.copyOf(committed);
        }
    }
}
