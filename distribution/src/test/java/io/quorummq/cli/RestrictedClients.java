/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import io.quorummq.system.ExternalClientProgram;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/**
 * Checks with the client of each protocol that {@link #USER} can send to {@code orders}, consume {@code billing.#}, name a durable
 * subscription {@code kept}, and do nothing else.
 */
record RestrictedClients(int corePort, int httpPort, Credential administrator) {
    static final Credential USER = new Credential("AKIDshop", "keyOfTheShopUser");
    static final String ADD_USER =
            "credential add AKIDshop --secret-key=keyOfTheShopUser --send orders --consume billing.# --consume *.kept";

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<String> NOT_WRITABLE = List.of("billing.eu", "DLQ");
    private static final List<String> NOT_READABLE = List.of("orders", "DLQ");

    private interface SessionWork {
        void run(Session session) throws Exception;
    }

    /** The first client auto-creates the queues. */
    void verify(Path scratch) throws Exception {
        var endpoint = "://127.0.0.1:" + corePort;
        try (var core = new ActiveMQConnectionFactory("tcp" + endpoint)) {
            for (var client :
                    List.of(new JmsConnectionFactory("amqp" + endpoint), core, ClassicClient.at("tcp" + endpoint))) {
                verifyQueues(client);
                verifySubscriptionsAndReplies(client);
            }
        }
        verifyStomp();
        verifyMqtt();
        verifyRest();
        verifyCmq(scratch);
        assertThat(admin().call("GET /queues/DLQ").body()).contains("\"visibleMessages\":0");
        assertThat(admin().status("GET /queues/orders.new")).isEqualTo(404);
    }

    private void verifyQueues(ConnectionFactory client) throws Exception {
        inSession(client, session -> {
            session.createProducer(session.createQueue("orders")).send(session.createTextMessage("JMS"));
            var consumer = session.createConsumer(session.createQueue("billing.eu"));
            supply("queues/billing.eu");
            assertReceivesBill(consumer);
        });
        assertOrdered("JMS");
        for (var name : NOT_WRITABLE) {
            assertDenied(() -> inSession(
                    client,
                    session -> session.createProducer(session.createQueue(name)).send(session.createMessage())));
        }
        for (var name : List.of("orders", "DLQ", "orders.new", "orders::second")) {
            assertDenied(() -> inSession(client, session -> session.createConsumer(session.createQueue(name))));
        }
        assertDenied(() -> inSession(client, session -> session.createConsumer(session.createTopic("orders.#"))));
    }

    private void verifySubscriptionsAndReplies(ConnectionFactory client) throws Exception {
        inSession(client, session -> {
            var wildcard = session.createConsumer(session.createTopic("billing.news.*"));
            var durable = session.createDurableSubscriber(session.createTopic("billing.news.eu"), "kept");
            supply("topics/billing.news.eu");
            assertReceivesBill(wildcard);
            assertReceivesBill(durable);
            session.unsubscribe("kept");
            assertDenied(() -> session.createDurableSubscriber(session.createTopic("billing.news.eu"), "other"));

            var replies = session.createTemporaryQueue();
            session.createProducer(replies).send(session.createTextMessage("bill"));
            assertReceivesBill(session.createConsumer(replies));
        });
    }

    private void verifyStomp() throws Exception {
        try (var stomp = stomp()) {
            stomp.send("destination:/queue/orders", "STOMP");
            for (var kind : List.of("queue", "topic")) {
                stomp.confirm("SUBSCRIBE id:1 ack:client destination:/" + kind + "/billing." + kind);
                supply(kind + "s/billing." + kind);
                stomp.confirm("ACK" + StompTestClient.ackHeaders(stomp.receive()));
                stomp.confirm("UNSUBSCRIBE id:1");
            }
        }
        assertOrdered("STOMP");
        for (var frame : Stream.concat(
                        NOT_WRITABLE.stream().map("SEND destination:/queue/"::concat),
                        NOT_READABLE.stream().map("SUBSCRIBE id:1 destination:/queue/"::concat))
                .toList()) {
            try (var stomp = stomp()) {
                assertThatThrownBy(() -> stomp.confirm(frame))
                        .hasMessageContaining(frame.startsWith("SEND") ? "permission" : "ERROR");
            }
        }
    }

    private StompTestClient stomp() throws Exception {
        var stomp = new StompTestClient(corePort);
        stomp.connect(USER, "1.2", "");
        return stomp;
    }

    private void verifyMqtt() throws Exception {
        admin().call("PUT /topics/billing.topic");
        var options = new MqttConnectOptions();
        options.setUserName(USER.secretId());
        options.setPassword(USER.secretKey().toCharArray());
        var mqtt = new MqttClient("tcp://127.0.0.1:" + corePort, "shop", new MemoryPersistence());
        mqtt.setTimeToWait(PATIENCE.toMillis());
        mqtt.connect(options);
        mqtt.publish("orders", "MQTT".getBytes(UTF_8), 1, false);
        assertOrdered("MQTT");

        var received = new CompletableFuture<byte[]>();
        mqtt.subscribe("billing/#", 1, (topic, message) -> received.complete(message.getPayload()));
        supply("topics/billing.topic");
        assertThat(received).succeedsWithin(PATIENCE).isEqualTo("bill".getBytes(UTF_8));
        mqtt.unsubscribe("billing/#");

        for (var filter : NOT_READABLE) {
            assertThat(mqtt.subscribeWithResponse(filter, 1).getGrantedQos())
                    .containsExactly(MqttException.REASON_CODE_SUBSCRIBE_FAILED);
        }
        // MQTT 3 reports a denied publish by closing the connection.
        assertThatThrownBy(() -> mqtt.publish("DLQ", new byte[1], 1, false)).isInstanceOf(MqttException.class);
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(mqtt::close);
    }

    private void verifyRest() throws Exception {
        var rest = new RestUser(httpPort, USER);
        assertThat(rest.status("POST /queues/orders/messages REST")).isEqualTo(201);
        assertOrdered("REST");
        supply("queues/billing.eu");
        assertTakes(rest, "billing.eu", "bill");
        for (var name : NOT_WRITABLE) {
            assertThat(rest.status("POST /queues/" + name + "/messages x")).isEqualTo(403);
        }
        for (var name : NOT_READABLE) {
            assertThat(rest.status("POST /queues/" + name + "/receive")).isEqualTo(403);
        }
    }

    private void verifyCmq(Path scratch) throws Exception {
        var url = "http://127.0.0.1:" + httpPort;
        try (var cmq = CmqClient.blocking(URI.create(url), USER, InstantSource.system(), new SecureRandom())) {
            cmq.sendMessage("orders", "HTTP", Duration.ZERO).join();
            assertOrdered("HTTP");
            supply("queues/billing.eu");
            var bill = cmq.receiveMessage("billing.eu", PATIENCE).join().orElseThrow();
            cmq.deleteMessage("billing.eu", bill.receiptHandle()).join();
            NOT_WRITABLE.forEach(name ->
                    assertDenied(() -> cmq.sendMessage(name, "x", Duration.ZERO).join()));
            NOT_READABLE.forEach(name ->
                    assertDenied(() -> cmq.receiveMessage(name, Duration.ZERO).join()));
        }
        supply("queues/billing.eu");
        var tcp = ExternalClientProgram.compiled("cmq-sdk", scratch)
                .run(
                        List.of("-Duser.home=" + scratch),
                        "TcpSdkAccess",
                        url,
                        USER.secretId(),
                        USER.secretKey(),
                        "orders",
                        "billing.eu");
        assertThat(tcp.out().lines())
                .as(tcp.err())
                .contains("send orders 0", "consume orders 10461", "send billing.eu 10461", "consume billing.eu 0");
        assertOrdered("TCP");
    }

    private static void inSession(ConnectionFactory client, SessionWork work) throws Exception {
        try (var connection = client.createConnection(USER.secretId(), USER.secretKey())) {
            connection.setClientID("shop" + UUID.randomUUID());
            connection.start();
            work.run(connection.createSession(false, Session.AUTO_ACKNOWLEDGE));
        }
    }

    private static void assertReceivesBill(MessageConsumer consumer) throws Exception {
        try (consumer) {
            assertThat(((TextMessage) consumer.receive(PATIENCE.toMillis())).getText())
                    .isEqualTo("bill");
        }
    }

    static void assertDenied(ThrowingCallable operation) {
        assertThatThrownBy(operation).hasMessageFindingMatch("permission|not authorized");
    }

    private RestUser admin() {
        return new RestUser(httpPort, administrator);
    }

    private void supply(String destination) throws Exception {
        var response = admin().call("POST /" + destination + "/messages bill");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    }

    private void assertOrdered(String body) throws Exception {
        assertTakes(admin(), "orders", body);
    }

    private static void assertTakes(RestUser user, String queue, String body) throws Exception {
        assertThat(user.call("POST /queues/" + queue + "/receive-raw?waitSeconds=30&visibilityTimeout=3600")
                        .body())
                .isEqualTo(body);
    }
}
