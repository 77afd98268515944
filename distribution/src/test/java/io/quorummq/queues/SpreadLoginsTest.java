/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the logins and limits of a spread tenant. The default tenant's names with the prefix {@code orders} are on shard
 * 2, and the tenant {@code acme} is on shard 1.
 */
@Tag("slow")
final class SpreadLoginsTest {
    private static final Credential NEAR = new Credential("near", "key");
    private static final Credential HOME = new Credential("home", "key");
    private static final String HINT =
            "is on shard 2, and this login is served by shard 0: use a credential with --near";

    private static final List<Connection> CONNECTED_BEFORE = new ArrayList<>();
    private static final Map<String, List<JMSException>> FAILURES = new ConcurrentHashMap<>();
    private static final Set<String> RECEIVED = ConcurrentHashMap.newKeySet();

    private static ShardedCluster cluster;

    @BeforeAll
    static void split(@TempDir Path directory) throws Exception {
        cluster = new ShardedCluster(directory, 1, 2);
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
        cluster.start("n1");
        cluster.command("tenant", "create", "acme", "--shard=1");
        cluster.command("credential", "add", "near", "--secret-key=key", "--near=orders");
        cluster.command("credential", "add", "home", "--secret-key=key");
        for (var client : List.of("core", "openwire")) {
            listen(client, NEAR, "orders-followed-" + client);
            listen(client, HOME, "orders-lost-" + client);
        }
        listen("core", HOME, "stays");

        assertThat(SpreadTenant.splitOff(cluster, "default", "orders")).isEqualTo(2);
    }

    private static void listen(String client, Credential login, String queue) throws JMSException {
        var connection = connect(client, login);
        CONNECTED_BEFORE.add(connection);
        var failures = new CopyOnWriteArrayList<JMSException>();
        FAILURES.put(queue, failures);
        connection.setExceptionListener(failures::add);
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue(queue)).setMessageListener(message -> RECEIVED.add(queue));
    }

    private static Connection connect(String client, Credential login) throws JMSException {
        var endpoint = "127.0.0.1:" + port();
        ConnectionFactory factory = switch (client) {
            case "core" ->
                new ActiveMQConnectionFactory("tcp://" + endpoint + "?reconnectAttempts=-1&retryInterval=100");
            case "openwire" ->
                ClassicClient.at(
                        "failover:(tcp://" + endpoint + ")?maxReconnectDelay=200&jms.watchTopicAdvisories=false");
            default -> new JmsConnectionFactory("amqp://" + endpoint);
        };
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    private static int port() {
        return cluster.port("n1", Port.CORE);
    }

    @AfterAll
    static void stop() throws JMSException {
        try {
            for (var connection : CONNECTED_BEFORE) {
                connection.close();
            }
        } finally {
            cluster.close();
        }
    }

    @Test
    void reconnectingConsumersFollowTheirLoginOrAreTold() {
        var working = List.of("orders-followed-core", "orders-followed-openwire", "stays");

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(FAILURES.get("orders-lost-core")).anyMatch(error -> "DISCONNECT".equals(error.getErrorCode()));
            assertThat(FAILURES.get("orders-lost-openwire"))
                    .anyMatch(error -> error.getMessage().contains(HINT));
        });
        working.forEach(queue -> cluster.command("send", queue, "text"));

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(RECEIVED).containsExactlyInAnyOrderElementsOf(working));
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void onlyTheLoginNearAQueueConsumesItAndRepliesStayOnOneShard(String client) throws JMSException {
        try (var home = connect(client, HOME);
                var near = connect(client, NEAR)) {
            var sending = home.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var receiving = near.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = sending.createQueue("orders-" + client);
            var consumer = receiving.createConsumer(queue);
            var request = sending.createMessage();
            request.setJMSReplyTo(sending.createTemporaryQueue());

            sending.createProducer(queue).send(request);
            var replyTo = consumer.receive(PATIENCE.toMillis()).getJMSReplyTo();

            assertThatThrownBy(() -> receiving.createProducer(replyTo).send(receiving.createMessage()))
                    .isInstanceOf(InvalidDestinationException.class)
                    .hasMessageContaining("no such temporary queue on shard 2");
            assertThatThrownBy(() -> sending.createConsumer(queue)).hasMessageContaining(HINT);
            assertThatThrownBy(() -> sending.createConsumer(sending.createTopic("orders-news")))
                    .hasMessageContaining(HINT);
        }
    }

    @Test
    void stompAndMqttClientsAreServedNearTheirName() throws Exception {
        try (var home = new StompTestClient(port());
                var near = new StompTestClient(port())) {
            home.connect(HOME, "1.2", "");
            near.connect(NEAR, "1.2", "");

            near.confirm("SUBSCRIBE id:1 destination:orders-stomp");
            var error = home.request("SUBSCRIBE id:1 destination:orders-stomp", "");

            assertThat(error.getAction()).isEqualTo("ERROR");
            assertThat(error.getHeaders().get("message")).contains("--near orders-stomp");
        }
        subscribeOverMqtt("tcp", NEAR);
        subscribeOverMqtt("ws", NEAR);
        assertThatThrownBy(() -> subscribeOverMqtt("tcp", HOME))
                .isInstanceOfSatisfying(
                        MqttException.class,
                        error -> assertThat(error.getReasonCode())
                                .isEqualTo(MqttException.REASON_CODE_SUBSCRIBE_FAILED));
    }

    private static void subscribeOverMqtt(String scheme, Credential login) throws MqttException {
        try (var client = new MqttClient(scheme + "://127.0.0.1:" + port(), scheme, new MemoryPersistence())) {
            var options = new MqttConnectOptions();
            options.setUserName(login.secretId());
            options.setPassword(login.secretKey().toCharArray());
            client.connect(options);
            try {
                client.subscribe("orders/#", 1);
            } finally {
                client.disconnect(0);
            }
        }
    }

    @Test
    void operatorMovesToTheShardOfAnotherTenantAndBack(@TempDir Path directory) throws Exception {
        var operator = new Credential("ops", "key");
        cluster.command("credential", "add", "ops", "--secret-key=key");
        var failures = new CopyOnWriteArrayList<JMSException>();
        try (var before = connect("amqp", operator)) {
            before.setExceptionListener(failures::add);

            cluster.command("credential", "set", "ops", "--near=acme.jobs");

            await().atMost(PATIENCE).until(() -> !failures.isEmpty());
        }
        try (var connection = connect("core", operator)) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue("acme.jobs"));
            session.createConsumer(session.createTopic("acme.news"));
            session.createConsumer(session.createTemporaryQueue());
            assertThatThrownBy(() -> session.createConsumer(session.createQueue("stays")))
                    .isInstanceOf(JMSException.class);
        }
        var definitions =
                Files.writeString(directory.resolve("definitions.json"), cluster.command("definitions", "export"));
        cluster.command("credential", "set", "ops", "--near=");
        assertThat(cluster.command("credential", "list").lines()).contains("ops", "near near=orders");

        assertThat(cluster.command("definitions", "import", definitions.toString()))
                .contains("set user ops near=acme.jobs");
        assertThat(cluster.command("credential", "list").lines()).contains("ops near=acme.jobs");
    }

    @Test
    void limitCountsTheQueuesOfAllShardsAndIsPublishedOnce() throws IOException, JMSException {
        cluster.command("queue", "create", "counted");
        try {
            await().atMost(PATIENCE).until(() -> {
                cluster.command("tenant", "set", "default", "maxQueues=" + queuesInMetrics());
                return !fits("orders-extra") && !fits("extra");
            });
            assertThat(cluster.metrics("n1").lines().filter(line -> line.startsWith("quorummq_tenant_limit{")))
                    .singleElement()
                    .asString()
                    .contains("shard=\"0\"");

            cluster.command("queue", "delete", "counted");

            await().atMost(PATIENCE).until(() -> fits("orders-extra"));
            cluster.command("queue", "create", "orders-last");
            assertThat(fits("orders-extra")).isFalse();
        } finally {
            cluster.command("tenant", "set", "default", "maxQueues=none");
            await().atMost(PATIENCE).until(() -> fits("orders-extra"));
        }
    }

    private static int queuesInMetrics() throws IOException {
        return Pattern.compile("quorummq_tenant_used\\{resource=\"queues\".*tenant=\"default\"} (\\d+)")
                .matcher(cluster.metrics("n1"))
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }

    /** Returns whether the limit allows the queue, and leaves no queue behind. */
    private static boolean fits(String queue) throws JMSException {
        try (var connection = connect("core", queue.startsWith("orders") ? NEAR : HOME)) {
            var session = ((ActiveMQSession) connection.createSession()).getCoreSession();
            session.createQueue(QueueConfiguration.of(queue).setRoutingType(RoutingType.ANYCAST));
            cluster.command("queue", "delete", queue);
            return true;
        } catch (ActiveMQException e) {
            assertThat(e).hasMessageContaining("maxQueues");
            return false;
        }
    }
}
