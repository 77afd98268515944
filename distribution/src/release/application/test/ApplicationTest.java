/* SPDX-License-Identifier: Apache-2.0 */
package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.junit.QuorumMqBroker;
import io.quorummq.junit.QuorumMqCluster;
import io.quorummq.junit.QuorumMqExtension;
import jakarta.jms.JMSException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ApplicationTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker().withPlugin(SenderPolicy.class, Map.of());

    @RegisterExtension
    static final QuorumMqCluster cluster = new QuorumMqCluster().withPlugin(SenderPolicy.class, Map.of());

    @Test
    void brokerRunsThePlugin() throws JMSException {
        assertSenderIsRecorded(broker);
    }

    @Test
    void clusterRunsThePlugin() throws JMSException {
        assertSenderIsRecorded(cluster);
    }

    private static void assertSenderIsRecorded(QuorumMqExtension mq) throws JMSException {
        try (var jms = new QuorumMqConnectionFactory(mq.jmsUrl(), mq.secretId(), mq.secretKey()).createContext()) {
            var queue = jms.createQueue("orders");
            jms.createProducer().send(queue, "one book");

            assertEquals(mq.secretId(), jms.createConsumer(queue).receive(30_000).getStringProperty("sender"));
        }
    }
}
