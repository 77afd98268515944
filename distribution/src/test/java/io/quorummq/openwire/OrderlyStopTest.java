/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an orderly engine stop, as in every leadership transfer, which releases the messages that consumers hold. */
@Tag("slow")
final class OrderlyStopTest {
    private static final String QUEUE = "held";
    private static final long PATIENCE_MILLIS = 20_000;
    private static final AtomicReference<Runnable> WHEN_TAKEN_BACK = new AtomicReference<>(() -> {});

    @Test
    void commitOfMessageReleasedByShutdownIsNotConfirmed(@TempDir Path directory) throws Exception {
        var isConfirmed = new CompletableFuture<Boolean>();
        try (var node = new TestNode(directory, OrderlyStopTest::withOpenWireAndPlugin);
                var connection = ClassicClient.at("tcp://127.0.0.1:" + node.port(Port.CORE))
                        .createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var queue = session.createQueue(QUEUE);
            var producer = session.createProducer(queue);
            producer.send(session.createTextMessage("first"));
            producer.send(session.createTextMessage("prefetched"));
            session.commit();
            var consumer = session.createConsumer(queue);
            assertThat(receivesAndCommitsOne(session, consumer)).isTrue();
            WHEN_TAKEN_BACK.set(() -> isConfirmed
                    .completeAsync(() -> receivesAndCommitsOne(session, consumer))
                    .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                    .join());

            node.restartAfter(Duration.ZERO);
        }

        assertThat(isConfirmed.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isFalse();
    }

    private static boolean receivesAndCommitsOne(Session session, MessageConsumer consumer) {
        try {
            var message = consumer.receive(PATIENCE_MILLIS);
            session.commit();
            return message != null;
        } catch (JMSException e) {
            return false;
        }
    }

    private static String withOpenWireAndPlugin(String xml) {
        return TestNode.withOpenWire(xml)
                .replace(
                        "</broker-plugins>",
                        "<broker-plugin class-name='" + ShutdownBlockingPlugin.class.getName()
                                + "'/></broker-plugins>");
    }

    /** A plugin that blocks the stopping engine after it has closed the sessions of a connection. */
    public static final class ShutdownBlockingPlugin implements ActiveMQServerPlugin {
        @Override
        public void afterCreateSession(ServerSession session) {
            session.getRemotingConnection()
                    .addCloseListener(() -> WHEN_TAKEN_BACK.getAndSet(() -> {}).run());
        }
    }
}
