/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Freezes the leader of one shard while clients keep asking for it, and times the calls of the clients that do not use it. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@LongGroup.Shards
final class FrozenLeaderIT {
    private static final Logger LOG = LoggerFactory.getLogger(FrozenLeaderIT.class);
    private static final List<String> PROTOCOLS = List.of("core", "amqp", "openwire");

    /** Outlasts the five seconds after which a link is discarded. */
    private static final Duration FROZEN = Duration.ofSeconds(8);

    /** The goal is one second. A build machine needs more, but a call that waits for the frozen node takes five. */
    private static final Duration CALL_MAX = Duration.ofMillis(2500);

    private static final int WAITING_CLIENTS = 4;
    private static final int WARM_UP_ROUNDS = 30;

    private final Map<String, Duration> longest = new ConcurrentHashMap<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicBoolean isFrozen = new AtomicBoolean();
    private LocalCluster cluster;
    private LocalNode home;

    @Test
    void onlyTheClientsOfItsShardWait(@TempDir Path directory) throws Exception {
        TestCluster.in(directory).use(created -> {
            cluster = created;
            cluster.disableLeaderBalancing();
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home()).replace("protocols=CORE,AMQP", "protocols=STOMP,CORE,AMQP");
            }
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            cluster.shards().allowSpread("default");
            var shard = cluster.shards().split("default", NameRange.ofPrefix("far"));
            home = cluster.awaitLeader(PATIENCE);
            var owner = cluster.followers().get(0);
            cluster.shards().transfer(shard, owner);
            measure(owner);
        });
        LOG.info(
                "The longest calls in milliseconds: {}",
                new TreeMap<>(longest)
                        .entrySet().stream()
                                .map(call ->
                                        call.getKey() + " " + call.getValue().toMillis())
                                .toList());
        assertThat(longest)
                .isNotEmpty()
                .allSatisfy((call, time) -> assertThat(time).as(call).isLessThan(CALL_MAX));
    }

    private void measure(LocalNode owner) throws Exception {
        var threads = Executors.newCachedThreadPool();
        try {
            var unrelated = new ArrayList<Future<?>>();
            PROTOCOLS.forEach(protocol -> unrelated.add(threads.submit(() -> useOwnShard(protocol))));
            await().atMost(PATIENCE)
                    .until(() ->
                            rounds.get() >= WARM_UP_ROUNDS || unrelated.stream().anyMatch(Future::isDone));
            useFrozenShard(true);
            owner.pause();
            isFrozen.set(true);
            var waiting = new ArrayList<Future<?>>();
            for (var i = 0; i < WAITING_CLIENTS; i++) {
                waiting.add(threads.submit(() -> useFrozenShard(true)));
                waiting.add(threads.submit(() -> useFrozenShard(false)));
            }
            await().during(FROZEN).atMost(PATIENCE).until(() -> true);
            isOver.set(true);
            assertThat(unrelated).allSatisfy(client -> assertThat(client).succeedsWithin(PATIENCE));
            assertThat(waiting).allSatisfy(client -> assertThat(client).succeedsWithin(PATIENCE));
            owner.resume();
        } finally {
            isOver.set(true);
            threads.shutdownNow();
        }
    }

    /** The client waits for the shard's next leader, or is disconnected and then tries again. */
    private boolean useFrozenShard(boolean isAmqp) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    if (isAmqp) {
                        try (var connection = connect("amqp")) {
                            var session = connection.createSession();
                            session.createConsumer(session.createTopic("far-news"))
                                    .close();
                        }
                    } else {
                        try (var stomp = new StompTestClient(
                                home.socketAddress(Port.CORE).getPort())) {
                            stomp.connect(cluster.access().credential(), "1.2", "");
                            stomp.confirm("SUBSCRIBE id:1 destination:/queue/far");
                        }
                    }
                });
        return true;
    }

    private boolean useOwnShard(String protocol) throws Exception {
        while (!isOver.get()) {
            var name = "near-" + protocol + "-" + rounds.incrementAndGet();
            try (var connection = timed(protocol + " connect", () -> connect(protocol))) {
                var session = timed(protocol + " client ID", () -> {
                    connection.setClientID(name);
                    connection.start();
                    return connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                });
                var queue = session.createQueue(name);
                var consumer = timed(protocol + " consumer", () -> session.createConsumer(queue));
                timed(
                                protocol + " subscriber",
                                () -> session.createDurableSubscriber(session.createTopic("news-" + protocol), "all"))
                        .close();
                timed(protocol + " round trip", () -> {
                    session.createProducer(queue).send(session.createMessage());
                    return assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                });
                timed(protocol + " unsubscribe", () -> {
                    session.unsubscribe("all");
                    return true;
                });
            }
        }
        return true;
    }

    private <T> T timed(String call, Callable<T> work) throws Exception {
        var begun = System.nanoTime();
        var result = work.call();
        if (isFrozen.get()) {
            longest.merge(
                    call,
                    Duration.ofNanos(System.nanoTime() - begun),
                    (one, other) -> one.compareTo(other) > 0 ? one : other);
        }
        return result;
    }

    private Connection connect(String protocol) throws JMSException {
        var endpoint = home.at(Port.CORE);
        var factory = switch (protocol) {
            case "core" -> new ActiveMQConnectionFactory("tcp://" + endpoint);
            case "openwire" -> ClassicClient.at("tcp://" + endpoint);
            default -> new JmsConnectionFactory("amqp://" + endpoint);
        };
        var login = cluster.access().credential();
        return factory.createConnection(login.secretId(), login.secretKey());
    }
}
