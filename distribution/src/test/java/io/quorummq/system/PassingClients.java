/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Clients of every protocol that connect to the nodes in turn, use names that were never used before, and delete them. */
final class PassingClients {
    /** The prefix of the names that shard 1 owns. */
    static final String FAR = "far";

    private static final List<String> JMS_PROTOCOLS = List.of("core", "amqp", "openwire");
    private static final int MESSAGES = 5;
    private static final String BODY = "x".repeat(1024);

    private final LocalCluster cluster;
    private final HttpClient http = HttpClient.newHttpClient();
    private int names;
    private int visits;
    private long messages;

    interface Action {
        void run() throws Exception;
    }

    PassingClients(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the number of messages that have been sent and received. */
    long messages() {
        return messages;
    }

    void visit() throws Exception {
        var node = cluster.nodes().get(++visits % cluster.nodes().size());
        visit(node, cluster.access().credential(), visits % 2 == 0 ? FAR : "near");
        useMqtt(node);
    }

    void visitAsNewTenant(int shard) throws Exception {
        var tenant = newName("tenant");
        var login = cluster.shards().createTenant(tenant, shard);
        visit(cluster.nodes().get(visits % cluster.nodes().size()), login, "own");
        run("credential", "remove", login.secretId());
        run("tenant", "delete", tenant);
    }

    /** Keeps connections with consumers of shard 1 and with open transactions during an action, which may break them. */
    void stayDuring(Action action) throws Exception {
        var node = cluster.awaitLeader(PATIENCE);
        var queue = newName(FAR);
        var connections = new ArrayList<Connection>();
        for (var protocol : JMS_PROTOCOLS) {
            var connection = connect(protocol, node, cluster.access().credential());
            connections.add(connection);
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            session.createConsumer(session.createQueue(queue));
            session.createConsumer(session.createTemporaryQueue());
            session.createProducer(session.createQueue(queue)).send(session.createTextMessage(BODY));
        }
        action.run();
        for (var connection : connections) {
            connection.close();
        }
        try (var cmq = cluster.cmq(node)) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cmq.deleteQueue(queue).get() != null);
        }
    }

    private void visit(LocalNode node, Credential login, String prefix) throws Exception {
        try (var cmq = cluster.cmq(node, login)) {
            var queue = newName(prefix);
            var topic = newName(prefix);
            cmq.createQueue(queue, Map.of()).get();
            cmq.call("CreateTopic", Map.of("topicName", topic)).get();
            useCmq(cmq, queue, topic);
            useRest(node, login, queue);
            var tenant = login.equals(cluster.access().credential()) ? "" : login.tenant() + ".";
            for (var protocol : JMS_PROTOCOLS) {
                useJms(connect(protocol, node, login), tenant + queue, tenant + topic);
            }
            useStomp(node, login, tenant + queue);
            cmq.call("DeleteTopic", Map.of("topicName", topic)).get();
            cmq.deleteQueue(queue).get();
        }
    }

    private void useCmq(CmqClient cmq, String queue, String topic) throws Exception {
        var subscription = newName("subscription");
        cmq.call(
                        "Subscribe",
                        Map.of(
                                "topicName",
                                topic,
                                "subscriptionName",
                                subscription,
                                "protocol",
                                "queue",
                                "endpoint",
                                queue,
                                "notifyContentFormat",
                                "SIMPLIFIED"))
                .get();
        for (var i = 0; i < MESSAGES; i++, messages++) {
            cmq.call("PublishMessage", Map.of("topicName", topic, "msgBody", BODY))
                    .get();
            var received =
                    cmq.receiveMessage(queue, Duration.ofSeconds(20)).get().orElseThrow();
            cmq.deleteMessage(queue, received.receiptHandle()).get();
        }
        cmq.call("Unsubscribe", Map.of("topicName", topic, "subscriptionName", subscription))
                .get();
    }

    private void useRest(LocalNode node, Credential login, String queue) throws Exception {
        var uri = "http://" + node.at(Port.CMQ) + "/api/v1/queues/" + queue;
        post(uri + "/messages", login, BODY);
        var handle = post(uri + "/receive?waitSeconds=20", login, "")
                .replaceFirst("(?s).*\"receiptHandle\":(\"[^\"]+\").*", "$1");
        post(uri + "/batch-delete", login, "{\"receiptHandles\":[" + handle + "]}");
        messages++;
    }

    private String post(String uri, Credential login, String body) throws Exception {
        var basic = Base64.getEncoder().encodeToString((login.secretId() + ":" + login.secretKey()).getBytes(UTF_8));
        var response = http.send(
                HttpRequest.newBuilder(URI.create(uri))
                        .header("Authorization", "Basic " + basic)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }

    private void useJms(Connection connection, String queue, String topic) throws JMSException {
        try (connection) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            for (var destination : List.of(session.createQueue(queue), session.createTemporaryQueue())) {
                exchange(session, destination, session.createConsumer(destination));
            }
            var news = session.createTopic(topic);
            var subscription = newName("subscription");
            exchange(session, news, session.createConsumer(news, "JMSPriority >= 0"));
            exchange(session, news, session.createDurableSubscriber(news, subscription));
            session.unsubscribe(subscription);
        }
    }

    private void exchange(Session session, Destination destination, MessageConsumer consumer) throws JMSException {
        try (consumer;
                var producer = session.createProducer(destination)) {
            producer.send(session.createTextMessage("withdrawn"));
            session.rollback();
            for (var i = 0; i < MESSAGES; i++) {
                producer.send(session.createTextMessage(BODY));
            }
            session.commit();
            for (var i = 0; i < MESSAGES; i++, messages++) {
                assertThat(consumer.receive(PATIENCE.toMillis()))
                        .as("%s", destination)
                        .isNotNull();
            }
            session.commit();
        }
    }

    private void useStomp(LocalNode node, Credential login, String queue) throws Exception {
        try (var stomp = new StompTestClient(node.socketAddress(Port.CORE).getPort())) {
            stomp.connect(login, "1.2", "");
            stomp.confirm("SUBSCRIBE id:1 ack:client-individual destination:/queue/" + queue);
            for (var i = 0; i < MESSAGES; i++, messages++) {
                stomp.send("persistent:true destination:/queue/" + queue, BODY);
                stomp.confirm("ACK" + StompTestClient.ackHeaders(stomp.receive()));
            }
            stomp.confirm("UNSUBSCRIBE id:1");
            stomp.confirm("DISCONNECT");
        }
    }

    private void useMqtt(LocalNode node) throws Exception {
        var topic = newName("near");
        var options = new MqttConnectOptions();
        options.setUserName(cluster.access().credential().secretId());
        options.setPassword(cluster.access().credential().secretKey().toCharArray());
        try (var client = new MqttClient("tcp://" + node.at(Port.CORE), newName("client"), new MemoryPersistence())) {
            var arrived = new CountDownLatch(MESSAGES);
            client.connect(options);
            client.subscribe(topic, 1, (from, message) -> arrived.countDown());
            for (var i = 0; i < MESSAGES; i++, messages++) {
                client.publish(topic, BODY.getBytes(UTF_8), 1, false);
            }
            assertThat(arrived.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            client.disconnect(0);
        }
    }

    private Connection connect(String protocol, LocalNode node, Credential login) throws JMSException {
        var endpoint = node.at(Port.CORE);
        var factory = switch (protocol) {
            case "core" -> new ActiveMQConnectionFactory("tcp://" + endpoint);
            case "openwire" -> ClassicClient.at("tcp://" + endpoint);
            default -> new JmsConnectionFactory("amqp://" + endpoint);
        };
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        connection.setClientID(newName("client"));
        connection.start();
        return connection;
    }

    private void run(String... words) throws Exception {
        var outcome = cluster.command(cluster.awaitLeader(PATIENCE), words);
        assertThat(outcome.isSuccess()).as(outcome.err()).isTrue();
    }

    private String newName(String prefix) {
        return prefix + "-" + ++names;
    }
}
