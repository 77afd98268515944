/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.endpoints.RandomNodes;
import io.quorummq.jms.QuorumMqConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * A check in a run of the fault-injection test that connects one client of each JMS library
 * before the leader silently becomes unreachable. Each client must fail over to the new leader and continue with the
 * same JMS connection.
 */
final class FailoverClientCheck implements AutoCloseable {
    private final List<Client> clients = new ArrayList<>();

    /**
     * Connects the clients through the first of the given nodes. Each has prefetched one message that the application
     * has not received yet.
     */
    FailoverClientCheck(ClusterEndpoints access, String queuePrefix) throws JMSException {
        for (var library : libraries(access).entrySet()) {
            clients.add(Client.of(connected(library.getValue(), access), queuePrefix + library.getKey()));
        }
    }

    /** Returns a connection factory for each library, using the URIs that the manual recommends. */
    private static Map<String, ConnectionFactory> libraries(ClusterEndpoints access) throws JMSException {
        var libraries = new LinkedHashMap<String, ConnectionFactory>();
        libraries.put("core", RandomNodes.core(access));
        libraries.put("qpid", new JmsConnectionFactory(access.amqpUri()));
        libraries.put("adapter", new QuorumMqConnectionFactory(access.adapterUri()));
        return libraries;
    }

    private static Connection connected(ConnectionFactory factory, ClusterEndpoints access) throws JMSException {
        var connection = factory.createConnection(
                access.credential().secretId(), access.credential().secretKey());
        connection.start();
        return connection;
    }

    /** Fails unless each client resumes within the given time. */
    void requireFailover(FaultContext context, Duration max) throws JMSException {
        for (var client : clients) {
            client.requireMessage(context, max);
            client.sendAgain();
            client.requireMessage(context, max);
        }
    }

    /**
     * Checks that an initial connection skips the unreachable host with which the given endpoints begin, and fails if
     * connecting takes longer than the given time.
     */
    static void requireConnections(FaultContext context, ClusterEndpoints access, Duration max) throws JMSException {
        for (var library : libraries(access).entrySet()) {
            var begun = System.nanoTime();
            connected(library.getValue(), access).close();
            var took = Duration.ofNanos(System.nanoTime() - begun);
            if (took.compareTo(max) > 0) {
                context.reportLongOutage("an initial " + library.getKey() + " connection took " + took.toMillis()
                        + " ms to skip an unreachable host");
            }
        }
    }

    @Override
    public void close() throws JMSException {
        for (var client : clients) {
            client.connection.close();
        }
    }

    /** A connection with its session, producer and consumer. */
    private record Client(
            String queue, Connection connection, Session session, MessageProducer producer, MessageConsumer consumer) {
        static Client of(Connection connection, String queue) throws JMSException {
            var session = connection.createSession();
            var destination = session.createQueue(queue);
            var producer = session.createProducer(destination);
            producer.send(session.createTextMessage("prefetched"));
            return new Client(queue, connection, session, producer, session.createConsumer(destination));
        }

        /**
         * Sends a message and retries once, because the core client reports an error if the response to a send was lost
         * with the connection.
         */
        void sendAgain() throws JMSException {
            try {
                producer.send(session.createTextMessage("and on"));
            } catch (JMSException unanswered) {
                producer.send(session.createTextMessage("and on"));
            }
        }

        void requireMessage(FaultContext context, Duration max) throws JMSException {
            FaultWaits.awaitMessage(
                    context,
                    consumer,
                    max,
                    "a client of queue " + queue + " received no message within " + max.toSeconds()
                            + " s after its node became unreachable");
        }
    }
}
