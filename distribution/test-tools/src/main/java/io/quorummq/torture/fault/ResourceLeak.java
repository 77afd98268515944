/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Set;

/**
 * Describes a resource that a JMS client in the fault-injection test keeps acquiring and
 * never releases.
 *
 * @param what the name of the resource, in the plural
 * @param brokerLimit the setting whose limit stops the leak
 */
record ResourceLeak(String what, String brokerLimit, LeakSetup start) {
    /**
     * Returns the settings that limit a single connection. When one is reached, the client continues on a new
     * connection. Over AMQP a temporary queue uses a link, so with a small heap the limit on links is reached first.
     */
    Set<String> connectionLimits() {
        return Set.copyOf(List.of("connection-" + brokerLimit, "connection-links-max"));
    }

    /** Prepares a new connection for the leak. */
    interface LeakSetup {
        LeakStep on(Connection connection) throws JMSException;
    }

    /** Acquires one more resource. */
    interface LeakStep {
        /** Acquires a resource, and returns false if the next one needs a new connection. */
        boolean acquire() throws JMSException;
    }
}
