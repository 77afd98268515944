/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients with failover follow their tenant to a new shard on the connections that they already have. */
@Tag("slow")
final class ClientsDuringSplitTest {
    /** These clients reconnect during the pause, so they reach the old shard when it no longer owns their tenant. */
    @Test
    void producersOfAllJmsClientsContinue(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
            cluster.start("n1");
            cluster.command("tenant", "create", "acme");
            cluster.command(
                    "credential",
                    "add",
                    "AKIDacme",
                    "--secret-key=keyOfTheTestUser",
                    "--tenant=acme",
                    "--role=quorummq-full-access");
            var endpoint = "127.0.0.1:" + cluster.port("n1", Port.CORE);
            var longerThanTheTest = PATIENCE.multipliedBy(2).toMillis();
            try (var core = new Producer(new ActiveMQConnectionFactory("tcp://" + endpoint
                            + "?reconnectAttempts=-1&retryInterval=10&callTimeout=" + longerThanTheTest));
                    var amqp = new Producer(new JmsConnectionFactory("failover:(amqp://" + endpoint + ")"));
                    var classic = new Producer(
                            ClassicClient.at("failover:(tcp://" + endpoint + ")?jms.watchTopicAdvisories=false"))) {
                var producers = Map.of("core", core, "AMQP", amqp, "OpenWire", classic);
                producers.forEach((name, producer) -> producer.awaitConfirmation(name));

                cluster.command("shard", "split", "--tenant=acme");

                producers.forEach((name, producer) -> producer.awaitConfirmation(name));
                assertThat(cluster.command("shard", "list")).containsPattern("1 +n1 +1 of 1 +acme");
            }
        }
    }

    /** Sends on one connection until it is closed. */
    private static final class Producer implements AutoCloseable {
        private final Connection connection;
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        private final AtomicLong confirmed = new AtomicLong();
        private volatile JMSException lastFailure;

        Producer(ConnectionFactory factory) throws JMSException {
            connection = factory.createConnection("AKIDacme", "keyOfTheTestUser");
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue("acme.orders"));
            BackgroundTasks.every(thread, Duration.ofMillis(10), () -> {
                try {
                    producer.send(session.createTextMessage("order"));
                    confirmed.incrementAndGet();
                } catch (JMSException e) {
                    lastFailure = e;
                }
            });
        }

        void awaitConfirmation(String name) {
            var before = confirmed.get();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(confirmed)
                            .as("confirmed sends over %s; last failure: %s", name, lastFailure)
                            .hasValueGreaterThan(before + 1));
        }

        @Override
        public void close() throws JMSException {
            // ActiveMQ Classic gives up a connection whose send is interrupted.
            thread.shutdown();
            await().atMost(PATIENCE).until(thread::isTerminated);
            connection.close();
        }
    }
}
