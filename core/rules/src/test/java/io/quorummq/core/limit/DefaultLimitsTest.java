/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.memory.MemoryBudget;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the keys of the resource limits and the defaults that are derived from the heap size. */
final class DefaultLimitsTest {
    /** The maximum heap that the serial collector reports for {@code -Xmx512m}. */
    private static final MemoryBudget BUDGET = new MemoryBudget(494L << 20);

    @ParameterizedTest
    @CsvSource(textBlock = """
            QUEUES,                      queues-max,                      2000
            CONNECTION_QUEUES,           connection-queues-max,           600
            CONNECTIONS,                 connections-max,                 1020
            UNAUTHENTICATED_CONNECTIONS, unauthenticated-connections-max, 100
            SESSIONS,                    sessions-max,                    3100
            CONNECTION_SESSIONS,         connection-sessions-max,         1001
            LINKS,                       links-max,                       3000
            CONNECTION_LINKS,            connection-links-max,            1000
            TRANSACTIONS,                transactions-max,                6000
            CONNECTION_TRANSACTIONS,     connection-transactions-max,     2000
            TRANSACTION_BYTES,           transaction-bytes-max,           20000000
            BROKER_TRANSACTION_BYTES,    broker-transaction-bytes-max,    30000000
            """)
    void smallHeapSupportsThousandClientsAndEveryLimitIsConfigurable(ResourceLimit limit, String key, long atLeast) {
        assertThat(read(Map.of()).max(limit)).isBetween(atLeast, 2 * atLeast);
        assertThat(read(Map.of(key, "7")).max(limit)).isEqualTo(7);
    }

    @Test
    void perConnectionLimitIsDerivedFromBrokerLimit() {
        assertThat(read(Map.of("links-max", "90")).max(ResourceLimit.CONNECTION_LINKS))
                .isEqualTo(30);
    }

    private static ResourceLimits read(Map<String, String> properties) {
        return ResourceLimits.of(new PluginProperties(ResourceLimit.class, properties), BUDGET);
    }
}
