/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests that a cluster replaces a leader that hangs, and loses nothing. A plugin causes the hang when it finds a file. */
@LongGroup.Failover
final class WatchdogIT {
    private static final Logger LOG = LoggerFactory.getLogger(WatchdogIT.class);
    private static final String QUEUE = "orders";
    private static final Duration SEND_PAUSE = Duration.ofMillis(50);
    private static final int CALL_SECONDS_MAX = 5;
    private static final String PLUGIN = """
            package com.example;

            import java.nio.file.*;
            import java.util.Map;
            import java.util.concurrent.*;
            import java.util.concurrent.locks.LockSupport;
            import org.apache.activemq.artemis.core.server.ActiveMQServer;
            import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;

            public final class HangPlugin implements ActiveMQServerPlugin {
                private Path home;
                private ActiveMQServer server;

                public void init(Map<String, String> properties) {
                    home = Path.of(properties.get("home"));
                }

                public void registered(ActiveMQServer server) {
                    this.server = server;
                    new Thread(() -> {
                        while (true) {
                            LockSupport.parkNanos(100_000_000);
                            if (server.isActive() && home.resolve("deadlock").toFile().delete()) {
                                deadlock(server);
                            } else if (server.isActive() && home.resolve("hold").toFile().delete()) {
                                synchronized (server.locateQueue("orders")) {
                                    new CompletableFuture<Void>().join();
                                }
                            }
                        }
                    }, "injector").start();
                }

                public void beforeCreateQueue(org.apache.activemq.artemis.api.core.QueueConfiguration queue) {
                    if (queue.getName().toString().equals("slow")) {
                        synchronized (server.getPostOffice()) {
                            new CompletableFuture<>().completeOnTimeout(queue, 45, TimeUnit.SECONDS).join();
                        }
                    }
                }

                private void deadlock(ActiveMQServer server) {
                    var queue = server.locateQueue("orders");
                    var locked = new CompletableFuture<Void>();
                    synchronized (queue) {
                        new Thread(() -> {
                            synchronized (server.getPostOffice()) {
                                locked.complete(null);
                                queue.getGroupCount();
                            }
                        }, "injected-update").start();
                        locked.join();
                        synchronized (server.getPostOffice()) {
                            throw new IllegalStateException("no deadlock");
                        }
                    }
                }
            }
            """;

    @TempDir
    Path directory;

    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    @Test
    void deadlockedLeaderIsReplacedWithin45Seconds() throws Exception {
        hangTheLeader("deadlock", Duration.ofSeconds(45), "a deadlock blocks the threads injected-update");
    }

    @Test
    void leaderWhoseQueueIsLockedForeverIsReplaced() throws Exception {
        hangTheLeader("hold", TestCluster.PATIENCE.multipliedBy(2), "the broker of shard 0 is stuck at");
    }

    @Test
    void singleNodeToleratesASlowPluginButExitsOnADeadlock() throws Exception {
        new TestCluster(TestCluster.in(directory).settings().withNodes(1)).use(cluster -> {
            cluster.failOnHang(false);
            start(cluster);
            var node = cluster.awaitLeader(TestCluster.PATIENCE);
            try (var amqp = amqpStartingAt(node, cluster);
                    var session = amqp.createSession()) {
                session.createProducer(session.createQueue("slow"));
                session.createProducer(session.createQueue(QUEUE));
            }
            assertThat(cluster.fatalErrors()).isEmpty();

            Files.createFile(node.home().resolve("deadlock"));

            assertThat(node.awaitExit(TestCluster.PATIENCE)).isEqualTo(74);
            assertReportedAfterRestart(cluster, node);
        });
    }

    private void hangTheLeader(String trigger, Duration outageMax, String finding) throws Exception {
        TestCluster.in(directory).use(cluster -> {
            cluster.failOnHang(false);
            start(cluster);
            var leader = cluster.awaitLeader(TestCluster.PATIENCE);
            var senders = Executors.newScheduledThreadPool(2);
            try (var cmq = cluster.cmq(cluster.followers().get(0));
                    var amqp = amqpStartingAt(leader, cluster)) {
                cmq.createQueue(QUEUE, Map.of()).get(1, TimeUnit.MINUTES);
                var session = amqp.createSession();
                var producer = session.createProducer(session.createQueue(QUEUE));
                keepSending(senders, "amqp", body -> producer.send(session.createTextMessage(body)));
                keepSending(
                        senders,
                        "cmq",
                        body -> cmq.sendMessage(QUEUE, body, Duration.ZERO).get(CALL_SECONDS_MAX, TimeUnit.SECONDS));
                awaitBothServed(TestCluster.PATIENCE);

                var begun = System.nanoTime();
                Files.createFile(leader.home().resolve(trigger));
                cluster.awaitOtherLeader(leader, outageMax);
                awaitBothServed(outageMax);
                var outage = Duration.ofNanos(System.nanoTime() - begun);

                LOG.info("Clients were served again after {} ms", outage.toMillis());
                assertThat(outage).isLessThan(outageMax);
                assertThat(leader.awaitExit(TestCluster.PATIENCE)).isEqualTo(74);
                assertThat(cluster.fatalErrors()).singleElement().asString().contains(leader.label(), finding);
                senders.shutdown();
                assertThat(senders.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
                assertNothingIsLost(amqp);
            } finally {
                senders.shutdownNow();
            }
            assertReportedAfterRestart(cluster, leader);
        });
    }

    private void start(LocalCluster cluster) throws Exception {
        var jar = directory.resolve("hang.jar");
        PluginJar.write(jar, List.of(PLUGIN), directory);
        for (var node : cluster.nodes()) {
            Files.copy(jar, Files.createDirectories(node.home().resolve("lib")).resolve("hang.jar"));
            new BrokerXmlEditor(node.home()).replace("</broker-plugins>", """
                    <broker-plugin class-name="com.example.HangPlugin"><property key="home" value="%s"/></broker-plugin>
                    </broker-plugins>""".formatted(node.home()));
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
    }

    /** Connects to the leader itself, whose sockets stay open while it hangs. */
    private static Connection amqpStartingAt(LocalNode leader, LocalCluster cluster) throws JMSException {
        var nodes = Stream.concat(Stream.of(leader), cluster.followers().stream())
                .map(node -> "amqp://" + node.at(Port.AMQP))
                .collect(Collectors.joining(","));
        var login = cluster.access().credential();
        var connection = new JmsConnectionFactory("failover:(" + nodes + ")?failover.maxReconnectDelay=1000")
                .createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    private void keepSending(ScheduledExecutorService senders, String protocol, Sender sender) {
        var count = new AtomicInteger();
        BackgroundTasks.every(senders, SEND_PAUSE, () -> {
            var body = protocol + "-" + count.incrementAndGet();
            try {
                sender.send(body);
                confirmed.add(body);
            } catch (Exception e) {
                LOG.debug("The send of {} was not confirmed", body, e);
            }
        });
    }

    private interface Sender {
        void send(String body) throws Exception;
    }

    private void awaitBothServed(Duration max) {
        var before = Set.copyOf(confirmed);
        await().atMost(max)
                .until(() -> Stream.of("cmq", "amqp")
                        .allMatch(protocol -> confirmed.stream()
                                .anyMatch(body -> body.startsWith(protocol) && !before.contains(body))));
    }

    private void assertNothingIsLost(Connection amqp) throws JMSException {
        var missing = new HashSet<>(confirmed);
        try (var session = amqp.createSession();
                var consumer = session.createConsumer(session.createQueue(QUEUE))) {
            while (!missing.isEmpty()) {
                var message = consumer.receive(TestCluster.PATIENCE.toMillis());
                assertThat(message).as("one of %s", missing).isNotNull();
                missing.remove(message.getBody(String.class));
            }
        }
    }

    private static void assertReportedAfterRestart(LocalCluster cluster, LocalNode hung)
            throws IOException, InterruptedException {
        hung.start();
        cluster.awaitHealthy(TestCluster.PATIENCE);

        assertThat(hung.metric("quorummq_watchdog_recent_hangs")).isEqualTo(1);
        assertThat(hung.command("cluster", "status").out()).contains("node " + hung.label() + " hung once");
        try (var dumps = Files.newDirectoryStream(hung.home().resolve("log"), "hang-*.txt")) {
            assertThat(dumps.iterator().next()).content().contains("HangPlugin", "- locked");
        }
    }
}
