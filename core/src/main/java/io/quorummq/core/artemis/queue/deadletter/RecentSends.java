/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/** Remembers the identities of the latest sends, in memory only. */
public final class RecentSends {
    /** More than a bridge has in flight with its default window. They take about 1.5 MB. */
    private static final int SENDS_MAX = 20_000;

    private final Set<UUID> sends = new LinkedHashSet<>();

    RecentSends() {}

    public synchronized boolean contains(UUID send) {
        return sends.contains(send);
    }

    /** Forgets the oldest send if there are too many. */
    public synchronized void add(UUID send) {
        if (sends.add(send) && sends.size() > SENDS_MAX) {
            sends.remove(sends.iterator().next());
        }
    }
}
