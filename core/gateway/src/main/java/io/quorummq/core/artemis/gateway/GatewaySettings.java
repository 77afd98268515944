/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.memory.MemoryBudget;
import java.time.Duration;
import java.util.List;

/**
 * The part of a node's configuration that concerns its {@link Gateway}.
 *
 * @param acceptors the acceptors that listen on TCP ports
 * @param drainTimeout how long a stopping node waits for its relayed connections
 * @param readPauseMax the longest pause between two reads from a relayed client that is streaming
 */
public record GatewaySettings(
        List<AcceptorSettings> acceptors, MemoryBudget budget, Duration drainTimeout, Duration readPauseMax) {
    public GatewaySettings {
        acceptors = List.copyOf(acceptors);
    }
}
