/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.queues.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a complete node delivers the messages published to a topic to the subscribed HTTP endpoints. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PushTest {
    private TestNode node;
    private CmqClient cmq;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml.replace("${quorummq.push.allowed.networks:}", "127.0.0.1"));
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
            var id = publish("retried", "again", Map.of());

            await().atMost(Duration.ofSeconds(20)).until(() -> endpoint.posts.size() == 3);
            assertThat(secondsBetween(endpoint, 0)).isBetween(1.0, 2.0);
            assertThat(secondsBetween(endpoint, 1)).isBetween(2.0, 3.0);
            node.restartAfter(Duration.ZERO);
            takes.set(true);

            await().atMost(Duration.ofSeconds(20)).until(() -> waiting("retried", "hook") == 0);
            assertThat(endpoint.posts)
                    .hasSizeGreaterThan(3)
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
