/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.policy.JmsDefaultPrefetchPolicy;
import org.jspecify.annotations.Nullable;

/** Opens started JMS connections to a benchmark target, over the core protocol or AMQP. The caller closes them. */
final class JmsConnector implements AutoCloseable {
    private static final int CONFIRMATION_WINDOW_BYTES = 10 << 20;
    private static final int PREFETCH_BYTES_MAX = 32 << 20;

    private final ConnectionFactory producers;
    private final ConnectionFactory consumers;
    private final BenchTarget target;

    JmsConnector(BenchTarget target, int messageBytes) {
        if (target.protocol() == BenchTarget.Protocol.AMQP) {
            this.producers = amqp(target.uri(), messageBytes);
            this.consumers = producers;
        } else {
            this.producers = withConfirmationWindow(target.uri());
            this.consumers = core(target.uri());
        }
        this.target = target;
        var guard = target.guard();
        if (guard != null) {
            var key = target.login().orElseThrow().secretKey();
            List.of(producers, consumers).forEach(factory -> guard.protect(factory, key));
        }
    }

    /**
     * Qpid JMS limits its prefetch by count, so with large messages its default would exhaust the heap. It also drains
     * the link when a receive times out, and a consumer of plain Artemis can hang if that coincides with a delivery.
     */
    static JmsConnectionFactory amqp(String uri, int messageBytes) {
        var factory = new JmsConnectionFactory(uri);
        if (!uri.contains("jms.receiveLocalOnly")) {
            factory.setReceiveLocalOnly(true);
        }
        if (!uri.contains("jms.prefetchPolicy.") && factory.getPrefetchPolicy() instanceof JmsDefaultPrefetchPolicy p) {
            p.setAll(Math.min(p.getQueuePrefetch(), PREFETCH_BYTES_MAX / messageBytes));
        }
        return factory;
    }

    /**
     * After its first connection, the core client prefers the connectors that a cluster announces to those in its URL.
     * They need not use TLS, so a run with TLS ignores them.
     */
    static ActiveMQConnectionFactory core(String uri) {
        var factory = new ActiveMQConnectionFactory(uri);
        if (uri.contains("sslEnabled=true") && !uri.contains("useTopologyForLoadBalancing")) {
            factory.setUseTopologyForLoadBalancing(false);
        }
        return factory;
    }

    /**
     * Creates a connection factory with a confirmation window, for producers. Without one, the core client calls a
     * completion listener as soon as the message is written rather than when the broker has it, so the benchmark would
     * measure its own sockets and count unconfirmed messages. Consumers do not use a window, because the broker would
     * have to buffer the same amount of sent data.
     */
    private static ConnectionFactory withConfirmationWindow(String uri) {
        var factory = core(uri);
        if (factory.getConfirmationWindowSize() < 0) {
            factory.setConfirmationWindowSize(CONFIRMATION_WINDOW_BYTES);
        }
        return factory;
    }

    Connection forProducer() throws JMSException {
        return connected(producers, null);
    }

    /** Opens a connection for consumers, or for transacted producers, whose commit confirms the sends before it. */
    Connection withoutConfirmationWindow() throws JMSException {
        return connected(consumers, null);
    }

    /** Opens a connection with the client ID that identifies its durable subscriptions. */
    Connection forSubscriber(String clientId) throws JMSException {
        return connected(consumers, clientId);
    }

    @Override
    public void close() {
        for (var factory : List.of(producers, consumers)) {
            if (factory instanceof ActiveMQConnectionFactory core) {
                core.close();
            }
        }
    }

    private Connection connected(ConnectionFactory factory, @Nullable String clientId) throws JMSException {
        var login = target.login();
        var connection = login.isPresent()
                ? factory.createConnection(login.get().secretId(), login.get().secretKey())
                : factory.createConnection();
        try {
            if (clientId != null) {
                connection.setClientID(clientId);
            }
            connection.start();
            return connection;
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }
}
