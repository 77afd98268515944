/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeps a shard's outboxes from sending and acknowledging while a backup chooses the last entry of each shard. In that
 * backup, every message is then either still in its outbox or stored by its owner.
 */
public final class ForwardingPause {
    /** A pause ends by itself, because the node that writes the backup may fail. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private final LongSupplier tokens;
    private final LongSupplier nanoTicker;
    private final Map<Long, Long> deadlines = new ConcurrentHashMap<>();

    ForwardingPause(LongSupplier tokens, LongSupplier nanoTicker) {
        this.tokens = tokens;
        this.nanoTicker = nanoTicker;
    }

    /** Begins a pause, and returns a token that no other leader of this shard uses. */
    public long begin() {
        var token = tokens.getAsLong();
        deadlines.put(token, nanoTicker.getAsLong() + PAUSE_MAX.toNanos());
        return token;
    }

    /** Ends a pause, and returns whether it was in effect on this engine until now. */
    public boolean end(long token) {
        var deadline = deadlines.remove(token);
        return deadline != null && !hasPassed(deadline);
    }

    public boolean isActive() {
        deadlines.values().removeIf(this::hasPassed);
        return !deadlines.isEmpty();
    }

    private boolean hasPassed(long deadline) {
        return nanoTicker.getAsLong() - deadline >= 0;
    }
}
