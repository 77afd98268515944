/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionExtensions;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class ForwardedSendIdsTest {
    private static final long PATIENCE = 60_000;
    private static final String QUEUE = "orders";

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {QUEUE, "other"})
    void repeatOfTheAdapterIsDiscardedButARetryByAConsumerIsStored(String remoteQueue) throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, remoteQueue);
                var adapter = likeTheAdapter(shards.shard(0));
                var core = shards.shard(0).core();
                var amqp = shards.shard(0).amqp()) {
            var session = adapter.createSession();
            var producer = session.createProducer(session.createQueue(QUEUE));
            var sends = 0;
            for (var forwarder : List.of(core, amqp)) {
                for (var size : List.of(10, 300_000)) {
                    for (var mode : List.of(Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED)) {
                        var message = session.createTextMessage(++sends + "x".repeat(size));
                        message.setStringProperty("_AMQ_DUPL_ID", "qmq-send:" + sends);
                        producer.send(message);
                        producer.send(message);

                        assertThat(receiveAfterARetry(forwarder, mode)).isEqualTo(message.getText());
                    }
                }
            }
        }
    }

    private static String receiveAfterARetry(Connection connection, int mode) throws JMSException {
        try (var session = connection.createSession();
                var sending = connection.createSession(mode)) {
            var queue = session.createQueue(QUEUE);
            var consumer = session.createConsumer(queue);
            sending.createProducer(queue).send(consumer.receive(PATIENCE));
            if (sending.getTransacted()) {
                sending.commit();
            }
            return consumer.receive(PATIENCE).getBody(String.class);
        }
    }

    private static Connection likeTheAdapter(TestEngine engine) throws JMSException {
        var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port());
        factory.setExtension(
                JmsConnectionExtensions.AMQP_OPEN_PROPERTIES.toString(),
                (connection, remote) -> Map.of("quorummq-send-ids", true));
        return factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
    }
}
