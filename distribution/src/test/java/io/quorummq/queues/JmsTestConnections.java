/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Manages the connections of one JMS client library, including the connection that most cases share. */
final class JmsTestConnections implements AutoCloseable {
    private final ConnectionFactory factory;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private final Connection shared;

    JmsTestConnections(ConnectionFactory factory) throws JMSException {
        this.factory = factory;
        this.shared = connect();
    }

    private Connection connect() throws JMSException {
        var connection = factory.createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
        connections.add(connection);
        connection.start();
        return connection;
    }

    Session session() throws JMSException {
        return shared.createSession();
    }

    /** Creates a session on its own connection, so that a failure of that connection affects no other case. */
    Session isolatedSession(int mode) throws JMSException {
        return connect().createSession(mode);
    }

    @Override
    public void close() throws JMSException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
