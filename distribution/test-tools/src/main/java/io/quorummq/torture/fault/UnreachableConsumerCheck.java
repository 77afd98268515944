/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.LocalNode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Checks, in a run of the fault-injection test, that messages prefetched by Core and AMQP
 * consumers are soon redelivered to other consumers when the first ones become unreachable.
 */
final class UnreachableConsumerCheck {
    private static final int MESSAGES = 20;
    private static final Duration COMES_AGAIN_MAX = Duration.ofSeconds(30);
    private static final String CORE = "vanished-core";
    private static final String AMQP = "vanished-amqp";

    private final FaultContext context;
    private final ClusterEndpoints access;

    UnreachableConsumerCheck(FaultContext context, ClusterEndpoints access) {
        this.context = context;
        this.access = access;
    }

    /** Runs the check with consumers on the given nodes, which all clients can reach again afterward. */
    void run(LocalNode coreNode, LocalNode amqpNode) throws IOException, JMSException {
        int core = freePort();
        int amqp = freePort();
        try (var others = connected(new JmsConnectionFactory(access.amqpUri()));
                var byCore = connected(new ActiveMQConnectionFactory(
                        "tcp://" + coreNode.at(Port.CORE) + ClusterEndpoints.CORE_FAILOVER + "&localPort=" + core));
                var byAmqp = connected(new JmsConnectionFactory("amqp://" + amqpNode.at(Port.AMQP)
                        + "?amqp.idleTimeout=" + ClusterEndpoints.AMQP_IDLE_MILLIS + "&transport.localPort=" + amqp))) {
            send(others);
            prefetch(byCore, CORE);
            prefetch(byAmqp, AMQP);
            coreNode.network().dropClientTraffic(core);
            amqpNode.network().dropClientTraffic(amqp);
            takeAll(others, CORE);
            takeAll(others, AMQP);
        } finally {
            coreNode.network().heal();
            amqpNode.network().heal();
        }
    }

    private Connection connected(ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(
                access.credential().secretId(), access.credential().secretKey());
        connection.start();
        return connection;
    }

    private static void send(Connection connection) throws JMSException {
        try (var session = connection.createSession()) {
            for (var queue : new String[] {CORE, AMQP}) {
                var producer = session.createProducer(session.createQueue(queue));
                for (int i = 0; i < MESSAGES; i++) {
                    producer.send(session.createTextMessage(queue + i));
                }
            }
        }
    }

    /** Receives the first message without acknowledging it, so that the others are prefetched. */
    private void prefetch(Connection connection, String queue) throws JMSException {
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        requireMessage(session.createConsumer(session.createQueue(queue)), queue);
    }

    private void takeAll(Connection connection, String queue) throws JMSException {
        try (var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < MESSAGES; i++) {
                requireMessage(consumer, queue);
            }
        }
    }

    private void requireMessage(MessageConsumer consumer, String queue) throws JMSException {
        FaultWaits.awaitMessage(
                context,
                consumer,
                COMES_AGAIN_MAX,
                "no message was received from queue " + queue + " within " + COMES_AGAIN_MAX.toSeconds() + " s");
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
