/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.memory.BoundedMap;
import java.util.Collections;
import java.util.Set;

/**
 * The names, with their tenant's prefix, of the qualified queues that this shard knows other shards to have. They only
 * distinguish an unavailable queue from a missing one, and never decide where a request goes.
 */
public final class ForeignQueueNames {
    private static final int NAMES_MAX = 10_000;

    private final Set<String> names = Collections.newSetFromMap(BoundedMap.fifo(NAMES_MAX));

    /** Records whether another shard has the queue. At the limit, the name that was confirmed least recently is dropped. */
    public synchronized void update(String name, boolean exists) {
        names.remove(name);
        if (exists) {
            names.add(name);
        }
    }

    public synchronized boolean contains(String name) {
        return names.contains(name);
    }
}
