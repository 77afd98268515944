/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The protocols over which the fault-injection test opens JMS connections through one node.
 * The connections do not fail over, so that a fault sees every error.
 */
enum JmsProtocol {
    CORE {
        @Override
        ConnectionFactory factory(LocalNode node, Prefetch prefetch) {
            // Without a confirmation window, an asynchronous send completes before the broker has stored the message.
            return new ActiveMQConnectionFactory(
                    "tcp://%s?confirmationWindowSize=1048576&callTimeout=%d&consumerWindowSize=%d"
                            .formatted(node.at(Port.CORE), RESPONSE_MILLIS_MAX, prefetch.bytes()));
        }
    },
    AMQP {
        @Override
        ConnectionFactory factory(LocalNode node, Prefetch prefetch) {
            return new JmsConnectionFactory(
                    "amqp://%s?jms.requestTimeout=%2$d&jms.sendTimeout=%2$d&jms.prefetchPolicy.all=%3$d"
                            .formatted(node.at(Port.AMQP), RESPONSE_MILLIS_MAX, prefetch.messages()));
        }
    };

    private static final int RESPONSE_MILLIS_MAX = 120_000;

    /** Returns core for even numbers and AMQP for odd ones. */
    static JmsProtocol alternating(int number) {
        return number % 2 == 0 ? CORE : AMQP;
    }

    Connection connect(LocalCluster cluster, LocalNode node) throws JMSException {
        return connect(cluster, node, new Prefetch(1 << 20, 1000));
    }

    Connection connect(LocalCluster cluster, LocalNode node, Prefetch prefetch) throws JMSException {
        var credential = cluster.access().credential();
        return factory(node, prefetch).createConnection(credential.secretId(), credential.secretKey());
    }

    abstract ConnectionFactory factory(LocalNode node, Prefetch prefetch);

    /** The prefetch limit of each consumer. Core counts bytes, whereas AMQP counts messages. */
    record Prefetch(int bytes, int messages) {}
}
