/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.openwire.ClassicClient;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.Duration;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** The JMS client libraries, each connecting to the URL that the extension provides for it. */
enum JmsLibrary {
    ADAPTER,
    QPID,
    CORE,
    CLASSIC;

    void send(QuorumMqExtension to, String queue, String text, Duration delay) throws JMSException {
        try (var connection = factory(to).createConnection(to.secretId(), to.secretKey())) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue(queue));
            var message = session.createTextMessage(text);
            if (this != CLASSIC) {
                producer.setDeliveryDelay(delay.toMillis());
            } else if (!delay.isZero()) {
                message.setLongProperty("AMQ_SCHEDULED_DELAY", delay.toMillis());
            }
            producer.send(message);
        }
    }

    ConnectionFactory factory(QuorumMqExtension of) {
        return switch (this) {
            case ADAPTER -> of.connectionFactory();
            case QPID -> new JmsConnectionFactory(of.qpidUrl());
            case CORE -> new ActiveMQConnectionFactory(of.coreUrl());
            case CLASSIC -> ClassicClient.at(of.openWireUrl());
        };
    }
}
