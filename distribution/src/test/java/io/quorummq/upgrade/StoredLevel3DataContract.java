/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static jakarta.jms.Session.AUTO_ACKNOWLEDGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.QueueEntry;
import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.upgrade.StoredPushEndpoint.Post;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.activemq.transport.stomp.StompConnection;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.junit.jupiter.api.Test;

/** The compatibility tests for the data that {@code FillLevel3.java} stored, with each release from feature level 3. */
abstract class StoredLevel3DataContract extends StoredDataContract {
    private static final String USER = ReleaseFixtures.LOGIN.secretId();
    private static final String KEY = ReleaseFixtures.LOGIN.secretKey();

    private static final List<String> QUEUES =
            List.of("fruit", "half", "half-of-writer", "kept", "north", "other-protocols", "traced");

    private final ReleaseFixtures release;

    /**
     * Creates the tests for one cluster.
     *
     * @param furtherQueues the expected queues that neither {@code Fill.java} nor {@code FillLevel3.java} created
     */
    StoredLevel3DataContract(ReleaseFixtures release, StoredCluster cluster, List<String> furtherQueues) {
        super(cluster, Stream.concat(QUEUES.stream(), furtherQueues.stream()).toList());
        this.release = release;
    }

    @Test
    void topicsKeepTheirSubscriptionsAndFilters() {
        call("PublishMessage topicName=by-tag msgBody=new msgTag.1=apple");
        call("PublishMessage topicName=by-key msgBody=new routingKey=north.bergen");

        assertThatThrownBy(() -> call("PublishMessage topicName=by-tag msgBody=x msgTag.1=pear"))
                .hasMessageContaining("6030");
        assertThatThrownBy(() -> call("PublishMessage topicName=by-key msgBody=x routingKey=south.rome"))
                .hasMessageContaining("6030");
        assertThat(bodies("fruit", 2)).containsExactly("old", "new");
        assertThat(bodies("north", 2)).containsExactly("old", "new");
        assertThat(call("GetTopicAttributes topicName=by-tag").number("maxMsgSize"))
                .isEqualTo(2048);
        assertThat(call("GetQueueAttributes queueName=fruit").number("maxQps")).isEqualTo(1000);
    }

    /** Level 3 sent no metadata, and used the text of a signing key verbatim even if it starts with {@code whsec_}. */
    @Test
    void pendingMessagesArePushedInOrderWithTheSameSignature() throws Exception {
        await().atMost(Duration.ofMinutes(2)).until(() -> cluster.posts().size() >= 2);

        assertThat(cluster.posts()).extracting(Post::body).containsExactly("first", "second");
        var isLevel3 = release == ReleaseFixtures.V0_2_0;
        var key = isLevel3 ? "whsec_c3RvcmVkLWtleS1vZi10aGUtc3Vic2NyaXB0aW9u" : "stored-key-of-the-subscription";
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"));
        for (var post : cluster.posts()) {
            var headers = post.headers();
            assertThat(headers.keySet().stream().noneMatch(name -> name.regionMatches(true, 0, "QMQ-", 0, 4)))
                    .as("lacks metadata: %s", headers.keySet())
                    .isEqualTo(isLevel3);
            var signed =
                    headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp") + "." + post.body();
            assertThat(headers.getFirst("webhook-signature").split(" "))
                    .contains("v1," + Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8))));
        }
    }

    @Test
    void rewindReplaysConsumedMessages() {
        assertThat(bodies("kept", 1)).containsExactly("third");

        call("RewindQueue queueName=kept startConsumeTime=" + cluster.fact("rewind.start"));

        assertThat(bodies("kept", 3)).containsExactly("first", "second", "third");
    }

    @Test
    void traceKeepsItsEvents() {
        assertThat(call("QueryMessageTrace queueName=traced msgId=" + cluster.fact("traced.msgId"))
                        .objects("eventList"))
                .extracting(event -> event.get("stage"))
                .containsExactly("produced", "stored", "delivered", "deleted");
    }

    @Test
    void tenantKeepsCredentialQueueAndLimit() {
        try (var acme = cluster.cmq(new Credential("AKIDacme", "keyOfAcme"))) {
            assertThat(acme.listQueue("", 0, 50).join().queues())
                    .extracting(QueueEntry::queueName)
                    .containsExactlyInAnyOrder("orders", "DLQ", "ExpiryQueue");
            assertThat(acme.receiveMessage("orders", WAIT).join().orElseThrow().body())
                    .isEqualTo("of-acme");
            assertThatThrownBy(() -> acme.createQueue("second", Map.of()).join())
                    .hasMessageContaining("4450");
        }
    }

    @Test
    void credentialKeepsRoleAndBothKeys() {
        for (var key : List.of("keyOfTheAdded", "secondKeyOfTheAdded")) {
            try (var reader = cluster.cmq(new Credential("AKIDadded", key))) {
                assertThat(reader.receiveMessage("traced", Duration.ZERO).join())
                        .isEmpty();
                assertThatThrownBy(() ->
                                reader.sendMessage("traced", "x", Duration.ZERO).join())
                        .hasMessageContaining("10461");
            }
        }
    }

    @Test
    void storedHalfMessagesCanBeCommittedOrRolledBack() throws JMSException {
        assertThat(bodies("half", 0)).isEmpty();

        call("ConfirmTransaction queueName=half state=commit msgId=" + cluster.fact("half.to-commit"));
        call("ConfirmTransaction queueName=half state=rollback msgId=" + cluster.fact("half.to-roll-back"));
        try (var session = cluster.core().createSession()) {
            var decision = session.createMessage();
            decision.setStringProperty("CMQ_TRANSACTION", "commit");
            decision.setStringProperty("CMQ_TRANSACTION_ID", "order-17");
            session.createProducer(session.createQueue("half")).send(decision);
        }

        assertThatThrownBy(() -> call(
                        "ConfirmTransaction queueName=half state=commit msgId=" + cluster.fact("half.rolled-back")))
                .hasMessageContaining("10770");
        assertThat(bodies("half", 2)).containsExactly("to-commit", "over JMS");
    }

    @Test
    void aSenderWithoutFurtherPermissionsIsAskedAboutItsHalfMessagesAndDecidesThem() {
        var queue = "half-of-writer";
        var toCommit = cluster.fact(queue + ".to-commit");
        var toRollBack = cluster.fact(queue + ".to-roll-back");
        try (var writer = cluster.cmq(new Credential("AKIDwriter", "keyOfTheWriter"))) {
            var asked = new HashSet<Object>();
            while (asked.size() < 2) {
                writer.call("ReceiveTransactionQuery", Map.of("queueName", queue, "pollingWaitSeconds", "10"))
                        .join()
                        .objects("queryList")
                        .forEach(query -> asked.add(query.get("msgId")));
            }
            assertThat(asked).containsExactlyInAnyOrder(toCommit, toRollBack);

            Map.of(toCommit, "commit", toRollBack, "rollback")
                    .forEach((id, state) -> writer.call(
                                    "ConfirmTransaction", Map.of("queueName", queue, "msgId", id, "state", state))
                            .join());
        }

        assertThat(bodies(queue, 1)).containsExactly("to-commit");
    }

    @Test
    void lastValueQueueHasOnlyLatestMessage() throws JMSException {
        assertThat(texts(received(cluster.core(), "last-values", 1))).containsExactly("latest");
    }

    @Test
    void stompAndOpenWireMessagesArePreserved() {
        assertThat(bodies("other-protocols", 2)).containsExactly("over STOMP", "over OpenWire");
    }

    @Test
    void mqttSessionAndRetainedMessageArePreserved() throws MqttException {
        var options = new MqttConnectOptions();
        options.setServerURIs(cluster.acceptorUrls().toArray(String[]::new));
        options.setUserName(USER);
        options.setPassword(KEY.toCharArray());
        options.setCleanSession(false);
        var inbox = new MqttInbox(new CopyOnWriteArrayList<>());
        try (var sensor = new MqttClient(cluster.acceptorUrls().get(0), "sensor", null)) {
            sensor.setCallback(inbox);
            var isSessionPresent = sensor.connectWithResult(options).getSessionPresent();
            try {
                sensor.subscribe("state/door", 1);
                sensor.publish("commands/c", "new".getBytes(UTF_8), 1, false);
                await().atMost(WAIT).until(() -> inbox.bodies().size() >= 4);
            } finally {
                sensor.disconnect();
            }

            assertThat(isSessionPresent).isTrue();
            assertThat(inbox.bodies()).containsExactlyInAnyOrder("at least once", "exactly once", "open", "new");
        }
    }

    @Test
    void anMqtt5SessionKeepsItsSubscriptionAndMessage() throws IOException {
        var port = cluster.acceptorPort();
        try (var publisher = new Mqtt5Connection(port, USER, KEY, "publisher", 0)) {
            publisher.publish("tariffs/night", "new");
        }

        try (var meter = new Mqtt5Connection(port, USER, KEY, "meter", 3600)) {
            assertThat(meter.isSessionPresent()).isTrue();
            assertThat(meter.receive()).isEqualTo("tariffs/day 7 text/plain old");
            assertThat(meter.receive()).isEqualTo("tariffs/night 7 text/plain new");
        }
    }

    @Test
    void aDurableStompSubscriptionIsResumed() throws Exception {
        var stomp = new StompConnection();
        stomp.open("127.0.0.1", cluster.acceptorPort());
        try {
            stomp.connect(USER, KEY, "stomp-client");
            stomp.subscribe(
                    "news-stomp",
                    "auto",
                    new HashMap<>(
                            Map.of("id", "1", "subscription-type", "MULTICAST", "durable-subscription-name", "news")));
            assertThat(stomp.receive(WAIT.toMillis()).getBody()).isEqualTo("old");

            stomp.send("news-stomp", "new", null, new HashMap<>(Map.of("destination-type", "MULTICAST")));

            assertThat(stomp.receive(WAIT.toMillis()).getBody()).isEqualTo("new");
        } finally {
            stomp.close();
        }
    }

    @Test
    void aDurableOpenWireSubscriptionKeepsItsSelectorAndMessage() throws JMSException {
        try (var connection =
                ClassicClient.at("tcp://127.0.0.1:" + cluster.acceptorPort()).createConnection(USER, KEY)) {
            connection.setClientID("openwire-client");
            connection.start();
            var session = connection.createSession(false, AUTO_ACKNOWLEDGE);
            var topic = session.createTopic("news-openwire");
            var producer = session.createProducer(topic);
            producer.send(session.createTextMessage("not selected"), DeliveryMode.PERSISTENT, 0, 0);
            producer.send(session.createTextMessage("new"));

            var subscriber = session.createDurableSubscriber(topic, "news", "JMSPriority > 1", false);

            for (var text : List.of("old", "new")) {
                assertThat(((TextMessage) subscriber.receive(WAIT.toMillis())).getText())
                        .isEqualTo(text);
            }
            assertThat(subscriber.receiveNoWait()).isNull();
        }
    }

    /** Calls an action, given as its name followed by its parameters as {@code name=value}. */
    CmqReply call(String request) {
        var words = List.of(request.split(" "));
        var parameters = words.stream()
                .skip(1)
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return cluster.cmq().call(words.get(0), parameters).join();
    }

    private record MqttInbox(List<String> bodies) implements MqttCallback {
        @Override
        public void messageArrived(String topic, MqttMessage message) {
            bodies.add(new String(message.getPayload(), UTF_8));
        }

        @Override
        public void connectionLost(Throwable cause) {
            bodies.add("connection lost: " + cause);
        }

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}
    }
}
