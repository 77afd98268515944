/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Holds one connection per protocol, which many threads share until the node is stopped. */
record MatrixClients(CmqClient cmq, JmsTestConnections core, JmsTestConnections qpid, Duration behind)
        implements AutoCloseable {
    private static final Credential CREDENTIAL = TestNode.CREDENTIAL;
    /** The page size for listing queues, which is enough because few names contain another name. */
    private static final int QUEUES = 50;

    static MatrixClients of(TestNode node) throws JMSException {
        var cmq = new CmqClient(
                URI.create("http://127.0.0.1:" + node.port(Port.CMQ)),
                CREDENTIAL,
                CmqClientSettings.DEFAULT.withMaxConnections(64),
                node,
                new Random(1));
        return new MatrixClients(
                cmq,
                new JmsTestConnections(new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))),
                new JmsTestConnections(new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))),
                node.ahead());
    }

    /** Converts a delay on the node's clock to the equivalent delay on the JMS clients' clock. */
    Duration delay(Duration byTheNode) {
        return byTheNode.isZero() ? byTheNode : byTheNode.plus(behind);
    }

    /** Sends the texts in order, with the settings that the state requires. */
    static void send(Session session, Destination to, Duration delay, MessageState state, List<String> texts)
            throws JMSException {
        try (var producer = session.createProducer(to)) {
            // The clients' clock is ten days behind, so a timestamp would make every message look ten days old.
            producer.setDisableMessageTimestamp(state != MessageState.TEN_DAYS_OLD);
            producer.setDeliveryDelay(delay.toMillis());
            producer.setTimeToLive(state.timeToLive().toMillis());
            for (var text : texts) {
                producer.send(session.createTextMessage(text));
            }
        }
    }

    /** Returns whether CMQ lists a queue with exactly this name. */
    boolean exists(String queue) {
        return cmq.listQueue(queue, 0, QUEUES).join().queues().stream()
                .anyMatch(listed -> listed.queueName().equals(queue));
    }

    @Override
    public void close() throws JMSException {
        cmq.close();
        core.close();
        qpid.close();
    }
}
