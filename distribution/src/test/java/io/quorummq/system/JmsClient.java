/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;

/** The JMS client libraries with which tests connect to a node. */
enum JmsClient {
    /** The Artemis JMS client, over the core protocol. */
    CORE {
        @Override
        Connection connect(SingleNodeCluster node) throws JMSException {
            return node.core();
        }
    },
    /** Qpid JMS, over AMQP 1.0. */
    AMQP {
        @Override
        Connection connect(SingleNodeCluster node) throws JMSException {
            return node.amqp();
        }
    };

    /** Returns a started connection. */
    abstract Connection connect(SingleNodeCluster node) throws JMSException;
}
