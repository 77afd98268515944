/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.queues.TestNode;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a complete node delivers the messages published to a topic to the subscribed HTTP endpoints. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PushTest {
    private static final String TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private TestNode node;
    private CmqClient cmq;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(
                directory,
                xml -> xml.replace("${quorummq.push.allowed.networks:}", "127.0.0.1")
                        .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,MQTT;"));
        cmq = node.cmq();
    }

    @AfterAll
    void stop() {
        cmq.close();
        node.close();
    }

    @Test
    void messageArrivesSigned() throws Exception {
        try (var endpoint = new TestEndpoint(() -> 204)) {
            subscribe("signed", "hook", endpoint, Map.of("signatureKey", "my-key"));

            var id = publish("signed", "hello", Map.of("msgTag.1", "red"));

            await().until(() -> !endpoint.posts.isEmpty());
            var post = endpoint.posts.get(0);
            assertThat(post.body())
                    .startsWith("{\"TopicOwner\":\"" + TestNode.CREDENTIAL.secretId() + "\",\"topicName\":\"signed\"")
                    .contains("\"msgId\":\"" + id + "\",\"msgBody\":\"hello\"");
            assertThat(post.header("x-cmq-message-tag")).isEqualTo("red");
            var signed = id + "." + post.header("webhook-timestamp") + "." + post.body();
            assertThat(post.header("webhook-signature")).isEqualTo("v1," + hmac("my-key", signed));
            await().until(() -> waiting("signed", "hook") == 0);
        }
    }

    @Test
    void retriesFollowPolicyAndAttemptCountSurvivesRestart() throws Exception {
        var takes = new AtomicBoolean();
        try (var endpoint = new TestEndpoint(() -> takes.get() ? 200 : 500)) {
            subscribe("retried", "hook", endpoint, Map.of("notifyContentFormat", "SIMPLIFIED"));
            var id = publish("retried", "again", Map.of("correlationId", "4711"));

            await().until(() -> endpoint.posts.size() >= 3);
            // A garbage collection can delay a retry. RetryPolicyTest checks the exact pauses.
            assertThat(secondsBetween(endpoint, 0)).isGreaterThanOrEqualTo(1.0);
            assertThat(secondsBetween(endpoint, 1)).isGreaterThanOrEqualTo(2.0);
            node.restartAfter(Duration.ZERO);
            takes.set(true);

            await().atMost(Duration.ofSeconds(20)).until(() -> waiting("retried", "hook") == 0);
            assertThat(endpoint.posts)
                    .hasSizeGreaterThan(3)
                    .allMatch(post -> "4711".equals(post.header("QMQ-Correlation-Id")))
                    .extracting(post -> post.header("x-cmq-request-id"))
                    .containsExactlyElementsOf(IntStream.rangeClosed(1, endpoint.posts.size())
                            .mapToObj(attempt -> id + "-" + attempt)
                            .toList());
        }
    }

    @Test
    void throttledMessageIsRetriedAfterPauseAsSameAttempt() throws Exception {
        var isFirst = new AtomicBoolean(true);
        try (var endpoint = new TestEndpoint(() -> isFirst.getAndSet(false) ? 429 : 200)) {
            endpoint.responseHeaders.put("Retry-After", "2");
            subscribe("throttled", "hook", endpoint, Map.of("signatureKey", "whsec_bXkta2V5", "ordered", "1"));

            var id = publish("throttled", "later", Map.of());

            await().atMost(Duration.ofSeconds(30)).until(() -> endpoint.posts.size() == 2);
            assertThat(secondsBetween(endpoint, 0)).isGreaterThan(1.9);
            var post = endpoint.posts.get(1);
            assertThat(post.header("x-cmq-request-id")).isEqualTo(id + "-1");
            var signed = id + "." + post.header("webhook-timestamp") + "." + post.body();
            assertThat(post.header("webhook-signature")).isEqualTo("v1," + hmac("my-key", signed));
            await().until(() -> waiting("throttled", "hook") == 0);
        }
    }

    @Test
    void unresponsiveEndpointsDoNotDelayOthers() throws Exception {
        var over = new CountDownLatch(1);
        try (var silent = new TestEndpoint(() -> {
                    try {
                        over.await();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                    return 200;
                });
                var living = new TestEndpoint(() -> 200)) {
            for (var i = 0; i < 5; i++) {
                subscribe("many", "silent-" + i, silent, Map.of());
            }
            subscribe("many", "living", living, Map.of("notifyContentFormat", "SIMPLIFIED"));

            for (var i = 0; i < 200; i++) {
                publish("many", "m" + i, Map.of());
            }

            await().atMost(Duration.ofSeconds(5)).until(() -> living.posts.size() == 200);
            assertThat(living.bodies()).doesNotHaveDuplicates();
            assertThat(silent.posts).hasSizeLessThanOrEqualTo(5 * 8);
            over.countDown();
        }
    }

    @Test
    void repeatedPublishIsPushedOnceWithItsId() throws Exception {
        try (var endpoint = new TestEndpoint(() -> 200)) {
            subscribe("once", "hook", endpoint, Map.of("ordered", "1"));

            var first = publish("once", "x", Map.of("deduplicationId", "id-1"));
            var again = publish("once", "x", Map.of("deduplicationId", "id-1"));
            var last = publish("once", "y", Map.of());

            assertThat(again).isEqualTo(first);
            await().until(() -> endpoint.posts.size() >= 2);
            assertThat(endpoint.posts)
                    .extracting(post -> post.header("x-cmq-message-id"))
                    .containsExactly(first, last);
            for (var none : List.of("0", "")) {
                assertThat(publish("once", "z", Map.of("deduplicationId", none)))
                        .isNotEqualTo(publish("once", "z", Map.of("deduplicationId", none)));
            }
        }
    }

    @Test
    void everyFormatCarriesWholeMessage() throws Exception {
        try (var endpoint = new TestEndpoint(() -> 200)) {
            subscribeInEveryFormat("whole", endpoint, "1");
            var fields = new HashMap<>(Map.of(
                    "correlationId",
                    "é 1",
                    "replyTo",
                    "replies",
                    "msgType",
                    "order",
                    "priority",
                    "7",
                    "ttlSeconds",
                    "600",
                    "groupId",
                    "g",
                    "contentType",
                    "image/png",
                    "msgBodyEncoding",
                    "base64",
                    "properties",
                    "{\"n\":1}",
                    "propertyTypes",
                    "{\"n\":\"long\"}"));
            fields.putAll(Map.of("traceparent", TRACEPARENT, "tracestate", "a=1"));

            publish("whole", "//4=", fields);

            await().until(() -> endpoint.posts.size() == 4);
            assertThat(endpoint.posts).allSatisfy(post -> {
                assertThat(post.header("traceparent")).isEqualTo(TRACEPARENT);
                assertThat(post.header("tracestate")).isEqualTo("a=1");
            });
            assertThat(endpoint.posts)
                    .filteredOn(post -> post.bytes().length == 2)
                    .hasSize(2)
                    .allSatisfy(post -> {
                        assertThat(post.headers().get("Content-Type")).containsExactly("image/png");
                        assertThat(Stream.of(
                                                "Correlation-Id",
                                                "Reply-To",
                                                "Type",
                                                "Priority",
                                                "Group-Id",
                                                "Properties",
                                                "Property-Types")
                                        .map(name -> post.header("QMQ-" + name)))
                                .containsExactly(
                                        "%C3%A9%201", "replies", "order", "7", "g", "{\"n\":1}", "{\"n\":\"long\"}");
                        assertThat(post.header("QMQ-Expire-Time")).matches("\\d{10}");
                    })
                    .anyMatch(post -> TRACEPARENT.equals(post.header("ce-traceparent")));
            assertThat(endpoint.bodies())
                    .anySatisfy(json -> assertThat(json)
                            .contains(
                                    "\"msgBody\":\"//4=\"",
                                    "\"correlationId\":\"é 1\"",
                                    "\"replyTo\":\"replies\"",
                                    "\"properties\":{\"n\":1}",
                                    "\"expireTime\":"))
                    .anySatisfy(event -> assertThat(event)
                            .contains(
                                    "\"data_base64\":\"//4=\"",
                                    "\"correlationid\":\"é 1\"",
                                    "\"replyto\":\"replies\"",
                                    "\"msgtype\":\"order\"",
                                    "\"groupid\":\"g\"",
                                    "\"tracestate\":\"a=1\""));
        }
    }

    @ParameterizedTest
    @CsvSource({"core, 1", "amqp, 1", "core, 0"})
    void valuesFromJmsProducersNeitherBreakNorOverflowHeaders(String protocol, String includeMetadata)
            throws Exception {
        var topic = "awkward-" + protocol + includeMetadata;
        var place = "://127.0.0.1:" + node.port(Port.CORE);
        ConnectionFactory factory = protocol.equals("core")
                ? new ActiveMQConnectionFactory("tcp" + place)
                : new JmsConnectionFactory("amqp" + place);
        try (var endpoint = new TestEndpoint(() -> 200);
                var jms = factory.createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            subscribeInEveryFormat(topic, endpoint, includeMetadata);

            for (var value : List.of("é\u0000\r\nX-Added: 1", "蓝".repeat(3000))) {
                jms.createProducer()
                        .setJMSCorrelationID(value)
                        .setJMSType(value)
                        .setProperty("CMQ_TAGS", value)
                        .setProperty("CMQ_ROUTING_KEY", value)
                        .setProperty("traceparent", TRACEPARENT)
                        .setProperty("tracestate", value)
                        .setProperty("名前", value)
                        .setProperty("small", true)
                        .send(jms.createTopic(topic), "x");
            }

            await().until(() -> endpoint.posts.size() == 8);
            for (var post : endpoint.posts) {
                assertThat(post.header("X-Added")).isNull();
                assertThat(post.header("tracestate")).isNull();
                assertThat(post.headers().entrySet().toString())
                        .hasSizeLessThan(6000)
                        .doesNotContain("\u0000");
                assertThat(post.header("traceparent")).isEqualTo(includeMetadata.equals("1") ? TRACEPARENT : null);
            }
            if (includeMetadata.equals("1")) {
                assertThat(endpoint.posts)
                        .filteredOn(post -> "{\"small\":true}".equals(post.header("QMQ-Properties")))
                        .hasSize(2)
                        .allMatch(post -> post.header("QMQ-Omitted").endsWith("correlationId,msgType,properties"));
            }
        }
    }

    @Test
    void traceContextPassesFromAndToMqttUserProperties() throws Exception {
        var context = List.of(new UserProperty("traceparent", TRACEPARENT), new UserProperty("tracestate", "a=1"));
        var received = new CopyOnWriteArrayList<MqttMessage>();
        try (var endpoint = new TestEndpoint(() -> 200)) {
            subscribe("mqtt", "hook", endpoint, Map.of());
            var mqtt = connectMqtt(received);
            try {
                var properties = new MqttProperties();
                properties.setUserProperties(context);
                mqtt.publish("mqtt", new MqttMessage("in".getBytes(UTF_8), 1, false, properties));
                await().until(() -> endpoint.posts.size() == 1);
                mqtt.subscribe("mqtt", 1);
                publish("mqtt", "out", Map.of("traceparent", TRACEPARENT, "tracestate", "a=1"));
                await().until(() -> received.size() == 1);
            } finally {
                mqtt.disconnect(0);
                mqtt.close();
            }

            assertThat(endpoint.posts.get(0).header("traceparent")).isEqualTo(TRACEPARENT);
            assertThat(endpoint.posts.get(0).header("tracestate")).isEqualTo("a=1");
            assertThat(received.get(0).getProperties().getUserProperties()).containsAll(context);
        }
    }

    private MqttClient connectMqtt(List<MqttMessage> received) throws MqttException {
        var client = new MqttClient("tcp://127.0.0.1:" + node.port(Port.CORE), "tracer", new MemoryPersistence());
        client.setTimeToWait(30_000);
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                received.add(message);
            }

            @Override
            public void disconnected(MqttDisconnectResponse response) {}

            @Override
            public void mqttErrorOccurred(MqttException exception) {}

            @Override
            public void deliveryComplete(IMqttToken token) {}

            @Override
            public void connectComplete(boolean reconnect, String url) {}

            @Override
            public void authPacketArrived(int reasonCode, MqttProperties properties) {}
        });
        var options = new MqttConnectionOptions();
        options.setUserName(TestNode.CREDENTIAL.secretId());
        options.setPassword(TestNode.CREDENTIAL.secretKey().getBytes(UTF_8));
        client.connect(options);
        return client;
    }

    private void subscribeInEveryFormat(String topic, TestEndpoint endpoint, String includeMetadata) {
        for (var format : ContentFormat.values()) {
            subscribe(
                    topic,
                    "hook-" + format.ordinal(),
                    endpoint,
                    Map.of("notifyContentFormat", format.name(), "includeMetadata", includeMetadata));
        }
    }

    private static double secondsBetween(TestEndpoint endpoint, int post) {
        return (endpoint.posts.get(post + 1).nanos() - endpoint.posts.get(post).nanos()) / 1e9;
    }

    private static String hmac(String key, String text) throws Exception {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"));
        return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    }

    private void subscribe(String topic, String name, TestEndpoint endpoint, Map<String, String> more) {
        if (cmq.call("ListTopic", Map.of("searchWord", topic))
                .join()
                .objects("topicList")
                .isEmpty()) {
            cmq.call("CreateTopic", Map.of("topicName", topic)).join();
        }
        var parameters = new HashMap<>(more);
        parameters.put("topicName", topic);
        parameters.put("subscriptionName", name);
        parameters.put("protocol", "http");
        parameters.put("endpoint", endpoint.address());
        cmq.call("Subscribe", parameters).join();
    }

    private String publish(String topic, String body, Map<String, String> more) {
        var parameters = new HashMap<>(more);
        parameters.put("topicName", topic);
        parameters.put("msgBody", body);
        return cmq.call("PublishMessage", parameters).join().text("msgId");
    }

    private long waiting(String topic, String name) {
        return cmq.call("GetSubscriptionAttributes", Map.of("topicName", topic, "subscriptionName", name))
                .join()
                .number("msgCount");
    }
}
