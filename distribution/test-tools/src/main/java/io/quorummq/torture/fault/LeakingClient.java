/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Performs a {@link ResourceLeak} alternately over core and AMQP connections, and holds the acquired resources until it is
 * closed.
 */
final class LeakingClient implements AutoCloseable {
    private static final Duration LEAK_MAX = Duration.ofMinutes(10);

    private final HeldConnections connections;
    private final ResourceLeak leak;
    private final Set<JmsProtocol> rejected = EnumSet.noneOf(JmsProtocol.class);
    private final ReportedLimits limits = new ReportedLimits();
    private final long deadline = System.nanoTime() + LEAK_MAX.toNanos();
    private long acquired;

    LeakingClient(FaultContext context, ResourceLeak leak) {
        this.connections = new HeldConnections(context);
        this.leak = leak;
    }

    /**
     * Leaks resources until the broker-wide limit has rejected both protocols.
     *
     * @throws JMSException if an error names none of the leak's limits
     */
    void acquireUntilRejected() throws JMSException {
        for (var turn = 0; rejected.size() < JmsProtocol.values().length; turn++) {
            var protocol = JmsProtocol.alternating(turn);
            try {
                leakOnNewConnection(protocol);
            } catch (JMSException e) {
                if (limits.record(e, Set.of(leak.brokerLimit()))) {
                    rejected.add(protocol);
                } else if (!limits.record(e, leak.connectionLimits())) {
                    throw new JMSException(
                            "an error over %s that names no limit, after %d %s: %s"
                                    .formatted(protocol, acquired, leak.what(), e),
                            null,
                            e);
                }
            }
        }
    }

    private void leakOnNewConnection(JmsProtocol protocol) throws JMSException {
        requireTimeLeft();
        var step = leak.start().on(connections.open(protocol));
        for (var hasRoom = true; hasRoom; acquired++) {
            requireTimeLeft();
            hasRoom = step.acquire();
        }
    }

    private void requireTimeLeft() {
        if (System.nanoTime() - deadline > 0) {
            throw new FaultFailure("no limit stopped the client within %d s; it holds %d %s"
                    .formatted(LEAK_MAX.toSeconds(), acquired, leak.what()));
        }
    }

    long acquired() {
        return acquired;
    }

    ReportedLimits limits() {
        return limits;
    }

    @Override
    public void close() {
        connections.close();
    }
}
