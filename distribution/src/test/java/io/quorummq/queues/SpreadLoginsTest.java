/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static io.quorummq.queues.StompTestClient.ackHeaders;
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
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession.QueueQuery;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the logins and limits of a spread tenant. The default tenant's names with the prefix {@code orders} are on shard
 * 2, and the tenant {@code acme} is on shard 1, except for its names with that prefix.
 */
@Tag("slow")
final class SpreadLoginsTest {
    private static final Credential NEAR = new Credential("near", "keyOfTheTestUser");
    private static final Credential HOME = new Credential("home", "keyOfTheTestUser");
    private static final Credential ACME = new Credential("acme", "keyOfTheTestUser");
    private static final Credential ACME_NEAR = new Credential("acme-near", "keyOfTheTestUser");
    private static final Credential SENDER = new Credential("sender", "keyOfTheTestUser");
    private static final String ADMIN = "--role=quorummq-admin";
    private static final String ROLES = """
            <security-settings>
              <security-setting match="#"><permission type="send" roles="sender"/></security-setting>
            </security-settings>
            $0""";

    private static final List<Connection> CONNECTED_BEFORE = new ArrayList<>();
    private static final Set<String> RECEIVED = ConcurrentHashMap.newKeySet();

    private static ShardedCluster cluster;

    @BeforeAll
    static void split(@TempDir Path directory) throws Exception {
        cluster = new ShardedCluster(directory, 1, 2);
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
        brokerXml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
        brokerXml.replace("<address-settings>", ROLES);
        cluster.start("n1");
        cluster.command("tenant", "create", "acme", "--shard=1");
        cluster.command("credential", "add", "near", "--secret-key=keyOfTheTestUser", ADMIN, "--near=orders");
        cluster.command("credential", "add", "home", "--secret-key=keyOfTheTestUser", ADMIN);
        cluster.command("credential", "add", "acme", "--secret-key=keyOfTheTestUser", ADMIN, "--tenant=acme");
        cluster.command(
                "credential",
                "add",
                "acme-near",
                "--secret-key=keyOfTheTestUser",
                ADMIN,
                "--tenant=acme",
                "--near=orders");
        cluster.command("credential", "add", "sender", "--secret-key=keyOfTheTestUser", "--role=sender");
        for (var client : List.of("core", "openwire")) {
            listen(client, NEAR, "orders-followed-" + client);
            listen(client, HOME, "orders-remote-" + client);
        }
        listen("core", HOME, "stays");

        assertThat(SpreadTenant.splitOff(cluster, "default", "orders")).isEqualTo(2);
        assertThat(SpreadTenant.splitOff(cluster, "acme", "orders")).isEqualTo(3);
    }

    private static void listen(String client, Credential login, String queue) throws JMSException {
        var connection = connect(client, login);
        CONNECTED_BEFORE.add(connection);
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue(queue)).setMessageListener(message -> RECEIVED.add(queue));
    }

    private static Connection connect(String client, Credential login) throws JMSException {
        var connection = factory(client, true).createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    private static ConnectionFactory factory(String client, boolean prefetches) {
        var endpoint = "127.0.0.1:" + port();
        return switch (client) {
            case "core" ->
                new ActiveMQConnectionFactory("tcp://" + endpoint + "?reconnectAttempts=-1&retryInterval=100"
                        + (prefetches ? "" : "&consumerWindowSize=0"));
            case "openwire" ->
                ClassicClient.at("failover:(tcp://" + endpoint + ")?maxReconnectDelay=200"
                        + (prefetches ? "" : "&jms.prefetchPolicy.all=0"));
            default -> new JmsConnectionFactory("amqp://" + endpoint + (prefetches ? "" : "?jms.prefetchPolicy.all=0"));
        };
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
    void reconnectingConsumersKeepTheirQueues() {
        var queues = List.of(
                "orders-followed-core",
                "orders-followed-openwire",
                "orders-remote-core",
                "orders-remote-openwire",
                "stays");

        queues.forEach(queue -> cluster.command("send", queue, "text"));

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(RECEIVED).containsExactlyInAnyOrderElementsOf(queues));
    }

    @ParameterizedTest
    @CsvSource({"core, ''", "amqp, ''", "openwire, ''", "openwire, acme."})
    void replyReachesATemporaryQueueOrTopicOfAnotherShard(String client, String tenant) throws JMSException {
        try (var home = connect(client, tenant.isEmpty() ? HOME : ACME);
                var near = connect(client, tenant.isEmpty() ? NEAR : ACME_NEAR)) {
            var asking = home.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var replying = near.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = asking.createQueue(tenant + "orders-requests-" + client);
            var requests = replying.createConsumer(queue);
            for (var replyTo : List.<Destination>of(asking.createTemporaryQueue(), asking.createTemporaryTopic())) {
                var replies = asking.createConsumer(replyTo);
                var request = asking.createMessage();
                request.setJMSReplyTo(replyTo);

                asking.createProducer(queue).send(request);
                send(replying, requests.receive(PATIENCE.toMillis()).getJMSReplyTo(), "reply");

                assertThat(text(replies)).isEqualTo("reply");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void tenantsTransactionSpansItsShards(String client) throws JMSException {
        try (var connection = connect(client, ACME)) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var remote = session.createQueue("acme.orders-moved-" + client);
            var local = session.createQueue("acme.moved-" + client);
            send(session, remote, "order");
            session.commit();
            var orders = session.createConsumer(remote);

            send(session, local, text(orders) + " rolled back");
            session.rollback();
            var again = orders.receive(PATIENCE.toMillis());
            send(session, local, "committed");
            session.commit();

            assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
            assertThat(text(session.createConsumer(local))).isEqualTo("committed");
            awaitEmpty("orders-moved-" + client, "acme");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void remoteQueueIsBrowsedAndSharedByConsumersWithoutPrefetch(String client) throws JMSException {
        try (var connection = factory(client, false).createConnection(HOME.secretId(), HOME.secretKey())) {
            connection.start();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue("orders-pulled-" + client);
            var first = session.createConsumer(queue);
            var second = session.createConsumer(queue);
            assertThat(first.receiveNoWait()).isNull();
            send(session, queue, "a", "b", "c");

            var browsed = new ArrayList<String>();
            try (var browser = session.createBrowser(queue)) {
                for (var messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                    browsed.add(((TextMessage) messages.nextElement()).getText());
                }
            }

            assertThat(browsed).containsExactly("a", "b", "c");
            assertThat(List.of(text(second), text(first), text(second))).isEqualTo(browsed);
            assertThat(first.receive(50)).isNull();
        }
        awaitEmpty("orders-pulled-" + client, "default");
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void durableSubscriptionOfARemoteTopicKeepsMessagesUntilItIsDeleted(String client) throws JMSException {
        try (var connection = factory(client, true).createConnection(ACME.secretId(), ACME.secretKey())) {
            connection.setClientID(client);
            connection.start();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var topic = session.createTopic("acme.orders-news-" + client);
            var live = session.createConsumer(topic);
            session.createDurableSubscriber(topic, "all").close();

            send(session, topic, "kept");
            try (var durable = session.createDurableSubscriber(topic, "all")) {
                assertThat(List.of(text(live), text(durable))).containsOnly("kept");
            }
            send(session, topic, "deleted");
            assertThat(text(live)).isEqualTo("deleted");
            session.unsubscribe("all");

            var renewed = session.createDurableSubscriber(topic, "all");
            send(session, topic, "new");
            assertThat(text(renewed)).isEqualTo("new");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void remoteQueueNeedsThePermissionToConsume(String client) throws JMSException {
        cluster.command("queue", "create", "orders-denied-" + client);
        // This user may not subscribe to advisories either.
        var factory = client.equals("openwire")
                ? ClassicClient.at("tcp://127.0.0.1:" + port() + "?jms.watchTopicAdvisories=false")
                : factory(client, true);
        try (var connection = factory.createConnection(SENDER.secretId(), SENDER.secretKey())) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);

            assertThatThrownBy(() -> session.createConsumer(session.createQueue("orders-denied-" + client)))
                    .isInstanceOf(JMSSecurityException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void clientIdIsUniqueAcrossShardsUntilItsConnectionCloses(String client) throws JMSException {
        var id = "unique-" + client;
        try (var first = factory(client, true).createConnection(NEAR.secretId(), NEAR.secretKey())) {
            first.setClientID(id);
            first.start();

            // A shard that a busy machine makes late counts as having no connections.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> takeClientId(client, HOME, id))
                            .isInstanceOf(InvalidClientIDException.class));
            takeClientId(client, ACME, id);
        }
        await().atMost(PATIENCE)
                .ignoreException(InvalidClientIDException.class)
                .untilAsserted(() -> takeClientId(client, HOME, id));
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void tenantsNoLocalSubscribersGetOnlyTheMessagesOfOthers(String client) throws JMSException {
        try (var own = factory(client, true).createConnection(ACME.secretId(), ACME.secretKey());
                var other = connect(client, ACME)) {
            own.setClientID("no-local-" + client);
            own.start();
            var session = own.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var topic = session.createTopic("acme.chat-" + client);
            var live = session.createConsumer(topic, null, true);
            var durable = session.createDurableSubscriber(topic, "chat", null, true);

            send(session, topic, "own");
            send(other.createSession(false, Session.AUTO_ACKNOWLEDGE), topic, "other");

            assertThat(List.of(text(live), text(durable))).containsOnly("other");
        }
    }

    private static void takeClientId(String client, Credential login, String id) throws JMSException {
        // A failover transport would repeat the rejected connection as a reconnect.
        var factory = client.equals("openwire") ? ClassicClient.at("tcp://127.0.0.1:" + port()) : factory(client, true);
        try (var connection = factory.createConnection(login.secretId(), login.secretKey())) {
            connection.setClientID(id);
            connection.start();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"not-created", "orders-not-created"})
    void openWireProducersLearnThatTheyMayNotCreateTheirQueue(String name) throws JMSException {
        var factory =
                ClassicClient.at("tcp://127.0.0.1:" + port() + "?jms.watchTopicAdvisories=false&jms.sendTimeout=20000");
        try (var connection = factory.createConnection(SENDER.secretId(), SENDER.secretKey())) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue(name);

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> session.createProducer(queue))
                            .isInstanceOf(JMSSecurityException.class));
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> session.createProducer(null).send(queue, session.createMessage()))
                            .isInstanceOf(JMSSecurityException.class));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "openwire"})
    void loginsOfTwoShardsAreTwoResourceManagers(String client) throws Exception {
        var url = "tcp://127.0.0.1:" + port();
        var factory = client.equals("core") ? new ActiveMQXAConnectionFactory(url) : ClassicClient.xaAt(url);
        try (var home = factory.createXAConnection(HOME.secretId(), HOME.secretKey());
                var near = factory.createXAConnection(NEAR.secretId(), NEAR.secretKey());
                var alsoNear = factory.createXAConnection(NEAR.secretId(), NEAR.secretKey())) {
            var ofHome = home.createXASession().getXAResource();
            var ofNear = near.createXASession().getXAResource();
            var sameShard = alsoNear.createXASession().getXAResource();

            await().atMost(PATIENCE).until(() -> !ofHome.isSameRM(ofNear) && ofNear.isSameRM(sameShard));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "openwire"})
    void oversizedMessageForAnotherShardIsRejected(String client) throws JMSException {
        cluster.command("queue", "create", "orders-small-" + client, "maxMsgSize=1024");
        try (var connection = connect(client, HOME)) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() ->
                                    send(session, session.createQueue("orders-small-" + client), "x".repeat(2000)))
                            .hasMessageContaining("exceed maximum message size"));
        }
    }

    private static void send(Session session, Destination destination, String... texts) throws JMSException {
        try (var producer = session.createProducer(destination)) {
            for (var text : texts) {
                producer.send(session.createTextMessage(text));
            }
        }
    }

    private static String text(MessageConsumer consumer) throws JMSException {
        return ((TextMessage) consumer.receive(PATIENCE.toMillis())).getText();
    }

    private static void awaitEmpty(String queue, String tenant) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.command("queue", "show", queue, "--tenant=" + tenant, "--json")
                                .replaceAll("\\s", ""))
                        .contains("\"activeMsgNum\":0", "\"inactiveMsgNum\":0"));
    }

    @Test
    void stompClientSettlesTheMessagesOfARemoteQueue() throws Exception {
        try (var stomp = stomp(ACME, "")) {
            stomp.send("destination:/queue/acme.orders-stomp", "a", "b");
            stomp.confirm(
                    "SUBSCRIBE id:1 destination:/queue/acme.orders-stomp ack:client-individual consumer-window-size:0");

            stomp.confirm("NACK" + ackHeaders(stomp.receive()));
            var afterNack = stomp.receive();
            stomp.confirm("BEGIN transaction:aborted");
            stomp.confirm("ACK transaction:aborted" + ackHeaders(afterNack));
            var next = stomp.receive();
            stomp.confirm("ABORT transaction:aborted");
            stomp.confirm("ACK" + ackHeaders(next));
            var afterAbort = stomp.receive();
            stomp.confirm("BEGIN transaction:committed");
            stomp.confirm("ACK transaction:committed" + ackHeaders(afterAbort));
            stomp.send("destination:/queue/acme.stomp transaction:committed", "moved");
            stomp.confirm("COMMIT transaction:committed");

            assertThat(List.of(afterNack.getBody(), next.getBody(), afterAbort.getBody()))
                    .containsExactly("a", "b", "a");
            assertThat(afterAbort.getHeaders()).containsEntry("redelivered", "true");
            stomp.confirm("SUBSCRIBE id:2 destination:/queue/acme.stomp");
            assertThat(stomp.bodies(1)).containsExactly("moved");
        }
        awaitEmpty("orders-stomp", "acme");
    }

    @Test
    void stompClientSubscribesToARemoteTopic() throws Exception {
        var durable = " id:1 destination:/topic/orders-stomp-news durable-subscription-name:all";
        try (var live = stomp(HOME, "")) {
            live.confirm("SUBSCRIBE id:1 destination:/topic/orders-stomp-news");
            try (var first = stomp(HOME, "client-id:stomp")) {
                first.confirm("SUBSCRIBE" + durable);
                first.confirm("DISCONNECT");
            }
            live.send("destination:/topic/orders-stomp-news", "kept");

            try (var second = stomp(HOME, "client-id:stomp")) {
                second.confirm("SUBSCRIBE ack:client" + durable);
                assertThat(second.bodies(1)).containsExactly("kept");
                second.confirm("UNSUBSCRIBE" + durable);
                second.confirm("SUBSCRIBE" + durable);
                live.send("destination:/topic/orders-stomp-news", "new");

                assertThat(second.bodies(1)).containsExactly("new");
            }
            assertThat(live.bodies(2)).containsExactly("kept", "new");
        }
    }

    @Test
    void stompClientThatLeavesAtOnceHasItsFramesHandledAndItsSessionClosed() throws Exception {
        try (var stomp = stomp(HOME, "heart-beat:600000,0")) {
            stomp.writeRaw(
                    StompTestClient.frame("SUBSCRIBE id:1 destination:/queue/orders-left ack:client", ""),
                    StompTestClient.frame("SEND destination:/queue/orders-left", "last words"));
        }

        try (var connection = connect("core", NEAR)) {
            var session = connection.createSession();
            var core = ((ActiveMQSession) session).getCoreSession();
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(core.queueQuery(SimpleString.of("orders-left")))
                            .extracting(QueueQuery::getMessageCount, QueueQuery::getConsumerCount)
                            .containsExactly(1L, 0));
            assertThat(text(session.createConsumer(session.createQueue("orders-left"))))
                    .isEqualTo("last words");
        }
    }

    @Test
    void stompClientRepliesToATemporaryQueueOfAnotherShard() throws Exception {
        try (var near = connect("core", NEAR);
                var stomp = stomp(HOME, "")) {
            var session = near.createSession();
            var replyTo = session.createTemporaryQueue();
            var request = session.createTextMessage("request");
            request.setJMSReplyTo(replyTo);
            session.createProducer(session.createQueue("orders-stomp-requests")).send(request);

            stomp.confirm("SUBSCRIBE id:1 destination:/queue/orders-stomp-requests");
            stomp.send("destination:" + stomp.receive().getHeaders().get("reply-to"), "reply");

            assertThat(text(session.createConsumer(replyTo))).isEqualTo("reply");
        }
        awaitEmpty("orders-stomp-requests", "default");
    }

    @Test
    void stompClientNeedsThePermissionToConsumeARemoteQueue() throws Exception {
        var errors = new ArrayList<String>();
        for (var queue : List.of("denied-stomp", "orders-denied-stomp")) {
            cluster.command("queue", "create", queue);
            try (var stomp = stomp(SENDER, "")) {
                errors.add(stomp.request("SUBSCRIBE id:1 destination:/queue/" + queue, "")
                        .toString());
            }
        }

        assertThat(errors.get(1).replace("orders-", "")).startsWith("ERROR").isEqualTo(errors.get(0));
    }

    private static StompTestClient stomp(Credential login, String headers) throws Exception {
        var client = new StompTestClient(port());
        assertThat(client.connect(login, "1.2", headers).getAction()).isEqualTo("CONNECTED");
        return client;
    }

    @Test
    void mqttClientsSubscribeThroughAnyShard() throws Exception {
        subscribeOverMqtt("tcp", NEAR);
        subscribeOverMqtt("ws", NEAR);
        subscribeOverMqtt("tcp", HOME);
    }

    private static void subscribeOverMqtt(String scheme, Credential login) throws MqttException {
        try (var client = new MqttClient(scheme + "://127.0.0.1:" + port(), scheme, new MemoryPersistence())) {
            var options = new MqttConnectOptions();
            options.setUserName(login.secretId());
            options.setPassword(login.secretKey().toCharArray());
            client.connect(options);
            try {
                var received = new CompletableFuture<String>();
                client.subscribe("orders/#", 2, (topic, message) -> received.complete(topic));
                client.publish("orders/mqtt", new byte[1], 2, false);
                assertThat(received).succeedsWithin(PATIENCE).isEqualTo("orders/mqtt");
                client.unsubscribe("orders/#");
            } finally {
                client.disconnect(0);
            }
        }
    }

    @Test
    void operatorMovesToTheShardOfAnotherTenantAndBack(@TempDir Path directory) throws Exception {
        var operator = new Credential("ops", "keyOfTheTestUser");
        cluster.command("credential", "add", "ops", "--secret-key=keyOfTheTestUser", ADMIN);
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
        assertThat(cluster.command("credential", "list").lines())
                .contains("ops roles=quorummq-admin", "near roles=quorummq-admin near=orders");

        assertThat(cluster.command("definitions", "import", definitions.toString()))
                .contains("set user ops near=acme.jobs");
        assertThat(cluster.command("credential", "list").lines()).contains("ops roles=quorummq-admin near=acme.jobs");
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
