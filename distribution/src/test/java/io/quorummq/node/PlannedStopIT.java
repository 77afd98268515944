/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.message.QueueName;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.testing.LongGroup;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.protocol.core.impl.ActiveMQSessionContext;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.NullResponseMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that transfers and orderly stops store exactly the confirmed sends and commits, and log no errors. */
@LongGroup.Failover
final class PlannedStopIT {
    private final Map<String, AtomicLong> confirmed = new ConcurrentHashMap<>();
    private final List<Thread> senders = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final AtomicBoolean isSending = new AtomicBoolean();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AbstractAppender appender = new AbstractAppender("errors", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            // Ratis logs an append that is in progress at the instant in which it closes.
            var isExpected = event.getLoggerName().startsWith("org.apache.qpid.jms")
                    || event.getThrown() instanceof ServerNotReadyException;
            if (event.getLevel().isMoreSpecificThan(Level.ERROR) && !isExpected) {
                errors.add(event.getLoggerName() + ": " + event.getMessage().getFormattedMessage());
            }
        }
    };
    private ShardedCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new ShardedCluster(directory, 3, 1);
        for (var node : List.of("n1", "n2", "n3")) {
            var brokerXml = new BrokerXmlEditor(cluster.home(node).directory());
            brokerXml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
            brokerXml.replace("timeout.millis:1250", "timeout.millis:3000");
            brokerXml.replace(
                    "QueuePlugin\"/>",
                    "QueuePlugin\"><property key=\"drain-timeout-millis\" value=\"10000\"/></broker-plugin>");
        }
        cluster.start("n1", "n2", "n3");
        appender.start();
        ((Logger) LogManager.getRootLogger()).addAppender(appender);
    }

    @AfterEach
    void stop() {
        isSending.set(false);
        ((Logger) LogManager.getRootLogger()).removeAppender(appender);
        cluster.close();
    }

    @Test
    void sendIsConfirmedOrNotStored() throws Exception {
        underLoad("transfer", () -> cluster.command("cluster", "transfer", follower()));
        var follower = follower();
        underLoad("follower", () -> cluster.stop(follower));
        cluster.start(follower);
        underLoad("leader", () -> cluster.stop(cluster.leaderOf(0)));

        assertThat(errors).isEmpty();
    }

    private String follower() {
        return cluster.leaderOf(0).equals("n1") ? "n2" : "n1";
    }

    private void underLoad(String round, Runnable stop) throws Exception {
        confirmed.clear();
        senders.clear();
        for (var node : List.of(cluster.leaderOf(0), follower())) {
            var name = round + "-" + node;
            var endpoint = "://127.0.0.1:" + cluster.port(node, Port.CORE);
            addJms(
                    name + "-core",
                    new ActiveMQConnectionFactory("tcp" + endpoint + "?useTopologyForLoadBalancing=false"));
            addJms(name + "-amqp", new JmsConnectionFactory("amqp" + endpoint));
            addJms(name + "-openwire", ClassicClient.at("tcp" + endpoint));
            var http = CmqClient.blocking(
                    cluster.node(node).cmqEndpoints().get(0), OPERATOR, InstantSource.system(), new SecureRandom());
            clients.add(http);
            http.createQueue(name, Map.of()).join();
            add(name, () -> http.sendMessage(name, "body", Duration.ZERO).join());
        }
        isSending.set(true);
        senders.forEach(Thread::start);
        await().atMost(PATIENCE).until(() -> confirmed.values().stream().allMatch(count -> count.get() > 5));

        stop.run();

        isSending.set(false);
        await().atMost(PATIENCE).until(() -> senders.stream().noneMatch(Thread::isAlive));
        await().atMost(PATIENCE).untilAsserted(() -> {
            var broker = cluster.node(cluster.leaderOf(0)).brokers().get(0);
            assertThat(confirmed)
                    .allSatisfy((queue, count) -> assertThat(broker.counts(
                                            broker.find(new QueueName(queue)).orElseThrow())
                                    .active())
                            .as(queue)
                            .isEqualTo(count.get()));
        });
        while (!clients.isEmpty()) {
            try {
                clients.remove(0).close();
            } catch (JMSException expected) {
                // The connection has failed.
            }
        }
    }

    private void addJms(String name, ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(OPERATOR.secretId(), OPERATOR.secretKey());
        clients.add(connection);
        for (var isTransacted : List.of(false, true)) {
            var session = connection.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
            for (var i = 0; i < 5; i++) {
                session.createConsumer(session.createTemporaryQueue());
            }
            var queue = name + (isTransacted ? "-transacted" : "");
            var producer = session.createProducer(session.createQueue(queue));
            add(queue, () -> {
                producer.send(session.createTextMessage("body"));
                if (isTransacted) {
                    session.commit();
                }
                return null;
            });
            if (session instanceof ActiveMQSession core) {
                confirmed.put(queue, countResponses(core));
            }
        }
    }

    /** Counts responses as they arrive, because the Artemis client discards one if its thread is stalled until the close. */
    private static AtomicLong countResponses(ActiveMQSession session) {
        var core = (ClientSessionInternal) session.getCoreSession();
        var channel = ((ActiveMQSessionContext) core.getSessionContext()).getSessionChannel();
        var count = new AtomicLong();
        core.getSessionFactory().getServerLocator().addIncomingInterceptor((packet, connection) -> {
            if (packet instanceof NullResponseMessage && packet.getChannelID() == channel.getID()) {
                count.incrementAndGet();
            }
            return true;
        });
        return count;
    }

    private void add(String queue, Callable<?> send) {
        var count = new AtomicLong();
        confirmed.put(queue, count);
        senders.add(new Thread(() -> {
            try {
                while (isSending.get()) {
                    send.call();
                    count.incrementAndGet();
                }
            } catch (Exception expected) {
                // The connection has closed.
            }
        }));
    }
}
