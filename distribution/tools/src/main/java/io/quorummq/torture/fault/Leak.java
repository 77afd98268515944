/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;

/**
 * A resource that a JMS client keeps acquiring and never releases.
 *
 * @param what the resources, in the plural
 * @param brokerLimit the setting whose limit ends the leak
 */
record Leak(String what, String brokerLimit, Start start) {
    /** The setting that limits one connection. When it is reached, the client continues on a new connection. */
    String connectionLimit() {
        return "connection-" + brokerLimit;
    }

    /** Prepares a new connection for the leak. */
    interface Start {
        Step on(Connection connection) throws JMSException;
    }

    /** Acquires one more resource. */
    interface Step {
        /** Returns false if the next resource needs a new connection. */
        boolean acquire() throws JMSException;
    }
}
