/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import io.quorummq.jms.jndi.QuorumMqObjectFactory;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicConnectionFactory;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.Map;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionExtensions;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates JMS connections to any node of a QuorumMQ cluster, or to a load balancer in front of it.
 *
 * <p>The URI has the form {@code quorummq://host1:port,host2:port?option=value&...}; use {@code quorummqs://} for TLS.
 * The default port is 5672, or 5671 with TLS. The options are those of Qpid JMS, which implements the connection over
 * AMQP 1.0, and begin with {@code jms.}, {@code amqp.}, {@code transport.} or {@code failover.}. The secretId is the
 * user name and the secretKey is the password.
 *
 * <p>A send that is repeated automatically after a lost connection is stored once, unless the adapter's own option
 * {@code idempotentSends} is {@code false}. Each call of {@code send} still stores a message.
 *
 * <p>A new connection does not connect until it is first used, because its client id may be set until then; with
 * {@code jms.awaitClientID=false} the factory connects immediately. The initial connection fails after thirty rounds of
 * attempts on all hosts, which take about seven seconds ({@code failover.startupMaxReconnectAttempts}). A connection
 * that is lost later reconnects until it succeeds or is closed ({@code failover.maxReconnectAttempts}). An attempt that
 * fails because of wrong credentials is never retried.
 *
 * <p>Instances are immutable and thread-safe. When an instance is serialized or bound in a JNDI directory, the
 * secretKey is included in clear text.
 */
public final class QuorumMqConnectionFactory
        implements ConnectionFactory, QueueConnectionFactory, TopicConnectionFactory, Referenceable, Serializable {
    /** The name of an entry in a JNDI reference to a factory, as are the next two constants. */
    public static final String URI = "uri";

    public static final String SECRET_ID = "secretId";
    public static final String SECRET_KEY = "secretKey";

    private static final long serialVersionUID = 1L;

    private final String uri;
    private final @Nullable String secretId;
    private final @Nullable String secretKey;
    private transient JmsConnectionFactory qpid;

    /**
     * Creates a factory without default credentials. Callers pass the secretId and secretKey for each connection.
     *
     * @throws IllegalArgumentException if the URI or one of its options is invalid
     */
    public QuorumMqConnectionFactory(String uri) {
        this(uri, null, null);
    }

    /**
     * Creates a factory like {@link #QuorumMqConnectionFactory(String)}, with default credentials for connections that
     * are created without any.
     */
    public QuorumMqConnectionFactory(String uri, @Nullable String secretId, @Nullable String secretKey) {
        this.uri = uri;
        this.secretId = secretId;
        this.secretKey = secretKey;
        this.qpid = qpid();
    }

    @Override
    public Connection createConnection() throws JMSException {
        return qpid.createConnection();
    }

    @Override
    public Connection createConnection(@Nullable String secretId, @Nullable String secretKey) throws JMSException {
        return qpid.createConnection(secretId, secretKey);
    }

    @Override
    public QueueConnection createQueueConnection() throws JMSException {
        return qpid.createQueueConnection();
    }

    @Override
    public QueueConnection createQueueConnection(@Nullable String secretId, @Nullable String secretKey)
            throws JMSException {
        return qpid.createQueueConnection(secretId, secretKey);
    }

    @Override
    public TopicConnection createTopicConnection() throws JMSException {
        return qpid.createTopicConnection();
    }

    @Override
    public TopicConnection createTopicConnection(@Nullable String secretId, @Nullable String secretKey)
            throws JMSException {
        return qpid.createTopicConnection(secretId, secretKey);
    }

    @Override
    public JMSContext createContext() {
        return qpid.createContext();
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        return qpid.createContext(sessionMode);
    }

    @Override
    public JMSContext createContext(@Nullable String secretId, @Nullable String secretKey) {
        return qpid.createContext(secretId, secretKey);
    }

    @Override
    public JMSContext createContext(@Nullable String secretId, @Nullable String secretKey, int sessionMode) {
        return qpid.createContext(secretId, secretKey, sessionMode);
    }

    /** Returns the reference under which a JNDI directory stores this factory. */
    @Override
    public Reference getReference() {
        var reference = new Reference(getClass().getName(), QuorumMqObjectFactory.class.getName(), null);
        reference.add(new StringRefAddr(URI, uri));
        if (secretId != null) {
            reference.add(new StringRefAddr(SECRET_ID, secretId));
        }
        if (secretKey != null) {
            reference.add(new StringRefAddr(SECRET_KEY, secretKey));
        }
        return reference;
    }

    /** Returns the hosts and the secretId, but never the secretKey. */
    @Override
    public String toString() {
        return "QuorumMqConnectionFactory[" + QuorumMqUri.parse(uri) + ", secretId=" + secretId + "]";
    }

    private JmsConnectionFactory qpid() {
        var parsed = QuorumMqUri.parse(uri);
        try {
            var factory = new QpidFactory(parsed);
            if (secretId != null) {
                factory.setUsername(secretId);
            }
            if (secretKey != null) {
                factory.setPassword(secretKey);
            }
            // With this ID, the broker lets a reconnecting client replace a connection that still holds its client id.
            factory.setExtension(
                    JmsConnectionExtensions.AMQP_OPEN_PROPERTIES.toString(),
                    (connection, node) -> Map.of(
                            "quorummq-connection-id",
                            ((JmsConnection) connection).getId().toString(),
                            DuplicateIdAssigner.CONNECTION_PROPERTY,
                            true));
            return factory;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Invalid connection URI " + parsed + "?...: " + e.getMessage(), e);
        }
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        qpid = qpid();
    }
}
