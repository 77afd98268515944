/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.memory.BoundedMap;
import java.util.Collections;
import java.util.Set;
import java.util.UUID;

/** Remembers the identities of the latest sends, in memory only. */
public final class RecentSends {
    /** More than a bridge has in flight with its default window. They take about 1.5 MB. */
    private static final int SENDS_MAX = 20_000;

    private final Set<UUID> sends = Collections.newSetFromMap(BoundedMap.fifo(SENDS_MAX));

    RecentSends() {}

    public boolean contains(UUID send) {
        return sends.contains(send);
    }

    /** Forgets the oldest send if there are too many. */
    public void add(UUID send) {
        sends.add(send);
    }
}
