/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static io.quorummq.rest.push.PushTestData.message;
import static io.quorummq.rest.push.PushTestData.subscription;
import static io.quorummq.rest.push.PushTestData.target;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class PushRequestTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final MessageMetadata METADATA = MessageMetadata.builder()
            .correlationId("4711")
            .priority(7)
            .expiration(Instant.ofEpochSecond(9_000_000_000_000L))
            .contentType("application/ld+json")
            .property("n", PropertyValue.of(1L))
            .traceparent("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
            .build();

    @Test
    void jsonFormatWrapsBodyInCmqEnvelope() {
        var request = request(ContentFormat.JSON, message("say \"hi\"", false, "red", "蓝"));

        assertThat(request.contentType()).isEqualTo("text/plain");
        assertThat(request.headers())
                .isEqualTo(Map.of("x-cmq-request-id", "77-2", "x-cmq-message-id", "77", "x-cmq-message-tag", "red, 蓝"));
        assertThat(text(request))
                .isEqualTo("{\"TopicOwner\":\"AKIDowner\",\"topicName\":\"news\",\"subscriptionName\":\"shop\","
                        + "\"msgId\":\"77\",\"msgBody\":\"say \\\"hi\\\"\",\"publishTime\":1777863721}");
    }

    @Test
    void cloudEventSourceEscapesTheTopicName() {
        var target = target(RetryPolicy.BACKOFF_RETRY, ContentFormat.CLOUDEVENTS_STRUCTURED, Optional.empty());
        var usual = subscription(target);
        var subscription = new Subscription(
                new TopicName("eu/news 100%.é"),
                usual.name(),
                usual.id(),
                "",
                Optional.empty(),
                target,
                usual.filter(),
                NOW,
                NOW);

        assertThat(text(PushRequest.of(message("x", false), subscription, target, "", NOW)))
                .contains("\"source\":\"/topics/eu%2Fnews%20100%25.%C3%A9\"");
    }

    @Test
    void simplifiedFormatSendsOnlyBody() {
        var request = request(ContentFormat.SIMPLIFIED, message("你好", false));

        assertThat(text(request)).isEqualTo("你好");
        assertThat(request.headers()).containsKeys("x-cmq-request-id", "x-cmq-message-id");
        assertThat(request(ContentFormat.SIMPLIFIED, message("//4=", true)).body())
                .isEqualTo(new byte[] {-1, -2});
    }

    @Test
    void binaryCloudEventHasAttributesInHeaders() {
        var request = request(ContentFormat.CLOUDEVENTS_BINARY, message("{\"a\":1}", false, "red", "50 %"));

        assertThat(request.contentType()).isEqualTo("application/json");
        assertThat(text(request)).isEqualTo("{\"a\":1}");
        assertThat(request.headers())
                .isEqualTo(Map.of(
                        "ce-specversion", "1.0",
                        "ce-id", "77",
                        "ce-source", "/topics/news",
                        "ce-type", "io.quorummq.message",
                        "ce-time", "2026-05-04T03:02:01.250Z",
                        "ce-subscription", "shop",
                        "ce-tags", "red,50%20%25",
                        "ce-routingkey", "a.b"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a":[1,2]}  | application/json         | "data":{"a":[1,2]}
            [1, 2]       | application/json         | "data":[1, 2]
            {"a":1} more | text/plain; charset=UTF-8 | "data":"{\\"a\\":1} more"
            {"a":        | text/plain; charset=UTF-8 | "data":"{\\"a\\":"
            12           | text/plain; charset=UTF-8 | "data":"12"
            hi           | text/plain; charset=UTF-8 | "data":"hi"
            """)
    void structuredCloudEventEmbedsJsonDocumentsAndQuotesOtherText(String body, String type, String data) {
        var request = request(ContentFormat.CLOUDEVENTS_STRUCTURED, message(body, false));

        assertThat(request.contentType()).isEqualTo("application/cloudevents+json; charset=utf-8");
        assertThat(text(request))
                .isEqualTo("{\"specversion\":\"1.0\",\"id\":\"77\",\"source\":\"/topics/news\","
                        + "\"type\":\"io.quorummq.message\",\"time\":\"2026-05-04T03:02:01.250Z\","
                        + "\"subscription\":\"shop\",\"routingkey\":\"a.b\",\"datacontenttype\":\"" + type + "\","
                        + data
                        + "}");
    }

    @Test
    void binaryBodyIsBase64EncodedInJson() {
        assertThat(text(request(ContentFormat.CLOUDEVENTS_STRUCTURED, message("//4=", true))))
                .endsWith("\"datacontenttype\":\"application/octet-stream\",\"data_base64\":\"//4=\"}");
        assertThat(text(request(ContentFormat.JSON, message("//4=", true))))
                .contains("\"msgBody\":\"//4=\",\"msgBodyEncoding\":\"base64\"");
    }

    @Test
    void unpairedSurrogateIsSentAsQuestionMark() {
        for (var format : ContentFormat.values()) {
            assertThat(text(request(format, message("a\ud83d", false)))).contains("a?");
        }
    }

    /**
     * Checks the example in docs/features/http-push.md, which was computed with standard tools: printf
     * '77.1800000000.hello' | openssl dgst -sha256 -hmac my-key -binary | base64.
     */
    @ParameterizedTest
    @CsvSource({"my-key", "whsec_bXkta2V5"})
    void signatureFollowsStandardWebhooks(String key) {
        var target = target(RetryPolicy.BACKOFF_RETRY, ContentFormat.SIMPLIFIED, Optional.of(key));

        var request = PushRequest.of(message("hello", false), subscription(target), target, "AKIDowner", NOW);

        assertThat(request.headers())
                .containsEntry("webhook-id", "77")
                .containsEntry("webhook-timestamp", "1800000000")
                .containsEntry("webhook-signature", "v1,1MoPUHMWs6+YabvzXM29+/JUJcCdH+hdL+ys9xMnLo8=");
    }

    @ParameterizedTest
    @EnumSource(ContentFormat.class)
    void metadataDoesNotChangeRequestsUnlessIncluded(ContentFormat format) {
        var plain = request(format, message("x", false));

        var request = request(format, message("x", false, METADATA));

        assertThat(request.headers()).isEqualTo(plain.headers());
        assertThat(request.contentType()).isEqualTo(plain.contentType());
        assertThat(request.body()).isEqualTo(plain.body());
    }

    @Test
    void structuredCloudEventHasMetadataAsExtensionAttributes() {
        var event = JsonValues.parse(withMetadata(ContentFormat.CLOUDEVENTS_STRUCTURED, message("12", false, METADATA))
                .body());

        assertThat(event.keySet()).allMatch(name -> name.matches("[a-z]+"));
        assertThat(event)
                .containsEntry("correlationid", "4711")
                .containsEntry("priority", 7)
                .containsEntry("expirytime", "9999-12-31T23:59:59Z")
                .containsEntry("properties", "{\"n\":1}")
                .containsEntry("propertytypes", "{\"n\":\"long\"}")
                .containsEntry("traceparent", METADATA.traceparent().orElseThrow())
                .containsEntry("datacontenttype", "application/ld+json")
                .containsEntry("data", 12);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    1,"id":"x" | MSwiaWQiOiJ4Ig==
    '  '       | ICA=
    """)
    void bodyThatIsWronglyDeclaredAsJsonIsBase64Encoded(String body, String base64) {
        var event = JsonValues.parse(withMetadata(ContentFormat.CLOUDEVENTS_STRUCTURED, message(body, false, METADATA))
                .body());

        assertThat(event)
                .containsEntry("id", "77")
                .containsEntry("data_base64", base64)
                .doesNotContainKey("data");
    }

    /** Verifies the signature as docs/features/http-push.md describes. */
    @ParameterizedTest
    @EnumSource(names = {"SIMPLIFIED", "CLOUDEVENTS_BINARY"})
    void secondSignatureCoversMetadataHeaders(ContentFormat format) throws Exception {
        var request = withMetadata(format, message("hello", false, METADATA));

        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec("my-key".getBytes(UTF_8), "HmacSHA256"));
        var expected = mac.doFinal("""
        content-type:application/ld+json
        qmq-correlation-id:4711
        qmq-expire-time:9000000000000
        qmq-priority:7
        qmq-properties:{"n":1}
        qmq-property-types:{"n":"long"}
        webhook-signature:v1,1MoPUHMWs6+YabvzXM29+/JUJcCdH+hdL+ys9xMnLo8=
        """.getBytes(UTF_8));
        assertThat(request.headers())
                .containsEntry("QMQ-Signature", "v1," + Base64.getEncoder().encodeToString(expected));
    }

    private static PushRequest withMetadata(ContentFormat format, PushMessage message) {
        var target = new SubscriptionTarget.HttpTarget(
                URI.create("http://127.0.0.1/"),
                RetryPolicy.BACKOFF_RETRY,
                format,
                Optional.empty(),
                Optional.of(SignatureKey.of("my-key")),
                false,
                true);
        return PushRequest.of(message, subscription(target), target, "AKIDowner", NOW);
    }

    private static String text(PushRequest request) {
        return new String(request.body(), UTF_8);
    }

    private static PushRequest request(ContentFormat format, PushMessage message) {
        var target = target(RetryPolicy.BACKOFF_RETRY, format, Optional.empty());
        return PushRequest.of(message, subscription(target), target, "AKIDowner", NOW);
    }
}
