/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.ClusterEndpoints;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.time.Duration;
import java.util.Optional;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A connected JMS client with which the demo sends and receives text messages. */
final class DemoJmsClient implements AutoCloseable {
    private final Runnable closeFactory;
    private final JMSContext context;

    /** Logs in with the same credential that signs HTTP requests. */
    private DemoJmsClient(ConnectionFactory factory, Runnable closeFactory, Credential login) {
        this.closeFactory = closeFactory;
        this.context = factory.createContext(login.secretId(), login.secretKey());
    }

    /** Connects to the first node over the core protocol, using the Artemis client. */
    static DemoJmsClient core(ClusterEndpoints access) {
        var factory = new ActiveMQConnectionFactory(access.shortCoreUri());
        return new DemoJmsClient(factory, factory::close, access.credential());
    }

    /** Connects to the first node over AMQP 1.0, using Qpid JMS. */
    static DemoJmsClient amqp(ClusterEndpoints access) {
        return new DemoJmsClient(new JmsConnectionFactory(access.shortAmqpUri()), () -> {}, access.credential());
    }

    void send(String queue, String text) {
        context.createProducer().send(context.createQueue(queue), text);
    }

    Optional<String> receive(String queue, Duration wait) {
        try (var consumer = context.createConsumer(context.createQueue(queue))) {
            return Optional.ofNullable(consumer.receiveBody(String.class, wait.toMillis()));
        }
    }

    /** Returns a subscriber that receives the messages published to the topic from now on. */
    JMSConsumer subscribe(String topic) {
        return context.createConsumer(context.createTopic(topic));
    }

    @Override
    public void close() {
        context.close();
        closeFactory.run();
    }
}
