/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import java.util.EnumMap;
import java.util.Map;

/**
 * The value of every {@link Limit}, either configured or derived from the memory budget and the measured size of each
 * resource.
 */
public record ResourceLimits(Map<Limit, Long> values) {
    /** The heap usage of an empty queue and its address. */
    public static final long QUEUE_BYTES = 26 << 10;

    /** The heap usage of an AMQP connection, which is the largest kind. */
    private static final long CONNECTION_BYTES = 53 << 10;

    private static final long SESSION_BYTES = 4 << 10;
    private static final long LINK_BYTES = 2300;
    private static final long TRANSACTION_BYTES = 4 << 10;

    /** The divisor that derives the default per-connection limit from a broker-wide limit. */
    private static final int CONNECTION_DIVISOR = 3;

    private static final int UNAUTHENTICATED_DIVISOR = 8;

    public ResourceLimits {
        values = Map.copyOf(values);
    }

    /**
     * Reads the limits. The default of a per-connection or per-transaction limit is derived from the broker-wide limit.
     */
    public static ResourceLimits of(PluginProperties properties, MemoryBudget budget) {
        var read = new Reader(properties, new EnumMap<>(Limit.class));
        var clientBytes = budget.bytes(Share.CONNECTIONS);
        read.pair(Limit.QUEUES, Limit.CONNECTION_QUEUES, budget.count(Share.QUEUES, QUEUE_BYTES));
        var connections = read.one(Limit.CONNECTIONS, clientBytes * 4 / 5 / CONNECTION_BYTES);
        read.one(Limit.UNAUTHENTICATED_CONNECTIONS, connections / UNAUTHENTICATED_DIVISOR);
        read.pair(Limit.SESSIONS, Limit.CONNECTION_SESSIONS, clientBytes / 5 / SESSION_BYTES);
        read.pair(Limit.LINKS, Limit.CONNECTION_LINKS, clientBytes / 9 / LINK_BYTES);
        read.pair(
                Limit.TRANSACTIONS,
                Limit.CONNECTION_TRANSACTIONS,
                budget.count(Share.OPEN_TRANSACTIONS, TRANSACTION_BYTES));
        var transactionBytes = read.one(Limit.BROKER_TRANSACTION_BYTES, budget.bytes(Share.OPEN_TRANSACTIONS));
        read.one(Limit.TRANSACTION_BYTES, transactionBytes / 4 * 3);
        return new ResourceLimits(read.values);
    }

    /** Returns the value of a limit. */
    public long max(Limit limit) {
        return values.getOrDefault(limit, Long.MAX_VALUE);
    }

    private record Reader(PluginProperties properties, Map<Limit, Long> values) {
        void pair(Limit total, Limit part, long defaultTotal) {
            one(part, one(total, defaultTotal) / CONNECTION_DIVISOR);
        }

        long one(Limit limit, long defaultValue) {
            var value = properties.number(limit.key(), Math.max(1, defaultValue), 1, Long.MAX_VALUE);
            values.put(limit, value);
            return value;
        }
    }
}
