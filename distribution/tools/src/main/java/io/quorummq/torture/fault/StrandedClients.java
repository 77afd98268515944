/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.endpoints.Access;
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
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A client of each JMS library whose node vanishes without a word: it goes on with the same connection at the next leader. */
final class StrandedClients implements AutoCloseable {
    private final List<Client> clients = new ArrayList<>();

    /** Each has fetched a message ahead, and has not looked at it. */
    StrandedClients(Access access) throws JMSException {
        for (var library : libraries(access).entrySet()) {
            clients.add(Client.of(connected(library.getValue(), access), "stranded-" + library.getKey()));
        }
    }

    /** The libraries, with the addresses that the manual names. */
    private static Map<String, ConnectionFactory> libraries(Access access) throws JMSException {
        var libraries = new LinkedHashMap<String, ConnectionFactory>();
        libraries.put("core", new ActiveMQConnectionFactory(access.coreUri()));
        libraries.put("qpid", new JmsConnectionFactory(access.amqpUri()));
        libraries.put("adapter", new QuorumMqConnectionFactory(access.adapterUri()));
        return libraries;
    }

    private static Connection connected(ConnectionFactory factory, Access access) throws JMSException {
        var connection = factory.createConnection(
                access.credential().secretId(), access.credential().secretKey());
        connection.start();
        return connection;
    }

    /** Fails if one of them does not go on within this time, each. */
    void requireGoOn(Duration max) throws JMSException {
        for (var client : clients) {
            client.requireMessage(max);
            client.sendAgain();
            client.requireMessage(max);
        }
    }

    /** A first connection passes over a host that is silent, with which these addresses begin; fails if it takes longer. */
    static void requireConnections(Access access, Duration max) throws JMSException {
        for (var library : libraries(access).entrySet()) {
            var begun = System.nanoTime();
            connected(library.getValue(), access).close();
            var took = Duration.ofNanos(System.nanoTime() - begun);
            if (took.compareTo(max) > 0) {
                throw new FaultFailure("an initial " + library.getKey() + " connection took " + took.toMillis()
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

    /** One connection, and what was made of it. */
    private record Client(
            String queue, Connection connection, Session session, MessageProducer producer, MessageConsumer consumer) {
        static Client of(Connection connection, String queue) throws JMSException {
            var session = connection.createSession();
            var destination = session.createQueue(queue);
            var producer = session.createProducer(destination);
            producer.send(session.createTextMessage("fetched ahead"));
            return new Client(queue, connection, session, producer, session.createConsumer(destination));
        }

        /** A core client is told when the answer to a send was lost with the connection, and repeats it. */
        void sendAgain() throws JMSException {
            try {
                producer.send(session.createTextMessage("and on"));
            } catch (JMSException unanswered) {
                producer.send(session.createTextMessage("and on"));
            }
        }

        void requireMessage(Duration max) throws JMSException {
            if (consumer.receive(max.toMillis()) == null) {
                throw new FaultFailure("a client of queue " + queue + " received no message within " + max.toSeconds()
                        + " s after its node became unreachable");
            }
        }
    }
}
