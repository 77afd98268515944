/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import org.apache.activemq.artemis.jms.client.ActiveMQConnection;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionListener;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;

/**
 * Detects when a JMS connection loses its node. The application may never notice this, because the client library fails
 * over automatically and may resend in-flight messages.
 */
public record ConnectionLossDetector(Runnable interrupted) {
    /** Starts listening to a connection of the Artemis, Qpid JMS or ActiveMQ Classic client. */
    public void listenTo(Connection connection) throws JMSException {
        if (connection instanceof ActiveMQConnection core) {
            core.setFailoverListener(event -> interrupted.run());
        } else if (connection instanceof JmsConnection amqp) {
            amqp.addConnectionListener(new QpidConnectionListener(interrupted));
        } else if (!ClassicClient.onInterruption(connection, interrupted)) {
            throw new IllegalArgumentException(
                    "cannot detect interruptions for connections of " + connection.getClass());
        }
    }

    private record QpidConnectionListener(Runnable interrupted) implements JmsConnectionListener {
        @Override
        public void onConnectionInterrupted(URI node) {
            interrupted.run();
        }

        @Override
        public void onConnectionRestored(URI node) {
            interrupted.run();
        }

        @Override
        public void onConnectionEstablished(URI node) {}

        @Override
        public void onConnectionFailure(Throwable failure) {}

        @Override
        public void onInboundMessage(JmsInboundMessageDispatch message) {}

        @Override
        public void onSessionClosed(Session session, Throwable failure) {}

        @Override
        public void onConsumerClosed(MessageConsumer consumer, Throwable failure) {}

        @Override
        public void onProducerClosed(MessageProducer producer, Throwable failure) {}
    }
}
