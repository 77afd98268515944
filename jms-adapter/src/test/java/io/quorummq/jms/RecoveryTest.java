/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Session;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests recovery when the new leader also fails while a client is re-establishing its transaction. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RecoveryTest {
    private PlainArtemisBroker broker;
    private CuttingProxy proxy;

    @BeforeEach
    void start() throws Exception {
        broker = PlainArtemisBroker.start(0);
        proxy = new CuttingProxy(broker.port());
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        broker.stop();
    }

    @Test
    void theAdapterGoesOn() throws Exception {
        assertGoesOn(adapter(""));
    }

    @Test
    void qpidJmsGoesOnWithARequestTimeout() throws Exception {
        assertGoesOn(new JmsConnectionFactory(
                "AKIDme", "my-key", "failover:(amqp://127.0.0.1:" + proxy.port() + ")?jms.requestTimeout=5000"));
    }

    @Test
    void afterwardsCallsWaitAsLongAsBefore() throws Exception {
        try (Connection connection = adapter("?jms.connectTimeout=2000").createConnection()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            proxy.cutTwice();
            session.close();

            await().untilAsserted(() ->
                    assertThat(((JmsConnection) connection).getRequestTimeout()).isEqualTo(-1));
        }
    }

    private ConnectionFactory adapter(String options) {
        return new QuorumMqConnectionFactory("quorummq://127.0.0.1:" + proxy.port() + options, "AKIDme", "my-key");
    }

    private void assertGoesOn(ConnectionFactory factory) throws Exception {
        try (var context = factory.createContext(JMSContext.SESSION_TRANSACTED);
                var sender = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port())
                        .createContext("AKIDme", "my-key")) {
            var queue = context.createQueue("orders");
            var consumer = context.createConsumer(queue);

            proxy.cutTwice();
            sender.createProducer().send(queue, "after");

            assertThat(consumer.receiveBody(String.class)).isEqualTo("after");
        }
    }
}
