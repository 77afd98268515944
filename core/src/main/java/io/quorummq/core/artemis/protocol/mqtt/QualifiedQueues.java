/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Finds out whether a name of the form {@code address::queue} is that of an existing queue, on whichever shard has the address. */
final class QualifiedQueues {
    /** How long another shard's response is used, and how long a client waits for the next one before the last is used again. */
    private static final long REFRESH_MILLIS = 1000;

    /** Limits the memory for responses, each of which counts as its name plus {@link #ENTRY_CHARACTERS}. */
    private static final int CHARACTERS_MAX = 1 << 20;

    private static final int ENTRY_CHARACTERS = 100;

    private final SubscriptionQueues local;
    private final SpreadSubscriptions spread;
    private final InstantSource clock;
    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();
    private int characters;

    QualifiedQueues(SubscriptionQueues local, SpreadSubscriptions spread, InstantSource clock) {
        this.local = local;
        this.spread = spread;
        this.clock = clock;
    }

    /** Fails if the shard is unavailable and has not responded for this name before, because a wrong guess would lose messages. */
    boolean exists(String name) throws Exception {
        if (!spread.owners().isRemote(name)) {
            return local.hasQueue(name);
        }
        var last = lookups.get(name);
        if (last != null && clock.millis() - last.millis() < REFRESH_MILLIS) {
            return last.exists();
        }
        var response = spread.hasQueue(name);
        if (last != null) {
            response = response.orTimeout(REFRESH_MILLIS, TimeUnit.MILLISECONDS)
                    .exceptionally(unavailable -> last.exists());
        }
        boolean exists = spread.shards().block(response);
        remember(name, exists);
        return exists;
    }

    private synchronized void remember(String name, boolean exists) {
        if (characters > CHARACTERS_MAX) {
            lookups.clear();
            characters = 0;
        }
        if (lookups.put(name, new Lookup(exists, clock.millis())) == null) {
            characters += name.length() + ENTRY_CHARACTERS;
        }
    }

    private record Lookup(boolean exists, long millis) {}
}
