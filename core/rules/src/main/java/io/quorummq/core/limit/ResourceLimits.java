/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import java.util.EnumMap;
import java.util.Map;

/**
 * The value of every {@link ResourceLimit}, either configured or derived from the memory budget and the measured size of each
 * resource.
 */
public record ResourceLimits(Map<ResourceLimit, Long> values) {
    /** The default of {@link ResourceLimit#XPATH_COST}. */
    public static final int XPATH_COST_MAX = 5;

    /** The heap allowed for a queue without messages and its address, which take more when in use than when idle. */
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
        var read = new LimitReader(properties, new EnumMap<>(ResourceLimit.class));
        var clientBytes = budget.bytes(Share.CONNECTIONS);
        read.pair(ResourceLimit.QUEUES, ResourceLimit.CONNECTION_QUEUES, budget.count(Share.QUEUES, QUEUE_BYTES));
        var connections = read.one(ResourceLimit.CONNECTIONS, clientBytes * 4 / 5 / CONNECTION_BYTES);
        read.one(ResourceLimit.UNAUTHENTICATED_CONNECTIONS, connections / UNAUTHENTICATED_DIVISOR);
        read.pair(ResourceLimit.SESSIONS, ResourceLimit.CONNECTION_SESSIONS, clientBytes / 5 / SESSION_BYTES);
        read.pair(ResourceLimit.LINKS, ResourceLimit.CONNECTION_LINKS, clientBytes / 9 / LINK_BYTES);
        read.pair(
                ResourceLimit.TRANSACTIONS,
                ResourceLimit.CONNECTION_TRANSACTIONS,
                budget.count(Share.OPEN_TRANSACTIONS, TRANSACTION_BYTES));
        var transactionBytes = read.one(ResourceLimit.BROKER_TRANSACTION_BYTES, budget.bytes(Share.OPEN_TRANSACTIONS));
        read.one(ResourceLimit.TRANSACTION_BYTES, transactionBytes / 4 * 3);
        read.one(ResourceLimit.UNSENT_BYTES, budget.bytes(Share.UNSENT_DATA));
        read.one(ResourceLimit.STALLED_BACKLOG_BYTES, 256 << 20);
        // A subscription's queue is named after a client id and a topic, which may have 1,000 characters.
        read.one(ResourceLimit.NAME_LENGTH, 2_048);
        read.one(ResourceLimit.NAME_WORDS, 256);
        read.one(ResourceLimit.NAME_WILDCARDS, 3);
        read.one(ResourceLimit.SELECTOR_LENGTH, 131_072);
        read.one(ResourceLimit.XPATH_COST, XPATH_COST_MAX);
        return new ResourceLimits(read.values);
    }

    /** Returns the value of a limit. */
    public long max(ResourceLimit limit) {
        return values.getOrDefault(limit, Long.MAX_VALUE);
    }

    private record LimitReader(PluginProperties properties, Map<ResourceLimit, Long> values) {
        void pair(ResourceLimit total, ResourceLimit part, long defaultTotal) {
            one(part, one(total, defaultTotal) / CONNECTION_DIVISOR);
        }

        long one(ResourceLimit limit, long defaultValue) {
            var value = properties.number(limit.key(), Math.max(1, defaultValue), 1, Long.MAX_VALUE);
            values.put(limit, value);
            return value;
        }
    }
}
