/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.Topic;
import io.quorummq.core.topic.TopicName;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the topic and subscription actions over real HTTP. */
final class TopicActionsTest {
    private static final String HOOK = "http://127.0.0.1:9000/hook?from=news";

    private final CmqFixture fixture = new CmqFixture(Map.of("advertised-addresses", "a:1, b:2"));
    private final CmqCaller cmq = fixture.caller();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void newTopicHasDocumentedDefaultsAndFields() {
        var created = cmq.call("CreateTopic", "topicName", "news");

        var noon = CmqFixture.NOON.getEpochSecond();
        assertThat(String.valueOf(created.get("topicId"))).matches("topic-.{8}");
        assertThat(cmq.call("GetTopicAttributes", "topicName", "NEWS"))
                .containsEntry("topicName", "news")
                .containsEntry("topicId", created.getOrDefault("topicId", ""))
                .containsEntry("filterType", 1L)
                .containsEntry("maxMsgSize", 65_536L)
                .containsEntry("msgRetentionSeconds", 86_400L)
                .containsEntry("msgCount", 0L)
                .containsEntry("createTime", noon)
                .containsEntry("lastModifyTime", noon)
                .containsEntry("qps", 5000L)
                .containsEntry("createUin", 0L)
                .containsEntry("tags", List.of());
        assertThat(cmq.call("QueryTopicRoute", "topicName", "news")).containsEntry("addr", List.of("a:1", "b:2"));
    }

    @Test
    void setTopicAttributesChangesOnlySizeAndDeleteRemovesTopic() {
        cmq.call("CreateTopic", "topicName", "news", "filterType", "2", "maxMsgSize", "2000");
        fixture.clock.advance(Duration.ofSeconds(7));

        assertThat(cmq.call("SetTopicAttributes", "topicName", "news")).containsEntry("code", 0L);
        assertThat(cmq.call("GetTopicAttributes", "topicName", "news")).containsEntry("maxMsgSize", 2000L);
        cmq.call("SetTopicAttributes", "topicName", "news", "maxMsgSize", "1048576");
        assertThat(cmq.call("GetTopicAttributes", "topicName", "news"))
                .containsEntry("maxMsgSize", 1_048_576L)
                .containsEntry("filterType", 2L)
                .containsEntry("createTime", CmqFixture.NOON.getEpochSecond())
                .containsEntry("lastModifyTime", CmqFixture.NOON.getEpochSecond() + 7);
        assertThat(cmq.call("DeleteTopic", "TopicName", "news")).containsEntry("code", 0L);
        assertThat(cmq.call("GetTopicAttributes", "topicName", "news")).containsEntry("code", 4440L);
    }

    @Test
    void topicAndSubscriptionListsArePaginated() {
        for (var i = 0; i < 25; i++) {
            cmq.call("CreateTopic", "topicName", "t%02d".formatted(i));
            subscribe("t00", "s%02d".formatted(i), HOOK);
        }

        assertThat(names(cmq.call("ListTopic"), "topicList", "topicName")).hasSize(20);
        assertThat(names(
                        cmq.call("ListTopic", "searchWord", "T2", "offset", "0", "limit", "50"),
                        "topicList",
                        "topicName"))
                .containsExactly("t20", "t21", "t22", "t23", "t24");
        var subscriptions = cmq.call("ListSubscriptionByTopic", "topicName", "t00", "offset", "23", "limit", "5");
        assertThat(subscriptions).containsEntry("totalCount", 25L);
        assertThat(names(subscriptions, "subscriptionList", "subscriptionName")).containsExactly("s23", "s24");
        assertThat(names(subscriptions, "subscriptionList", "endpoint")).containsOnly(HOOK);
        assertThat(names(subscriptions, "subscriptionList", "protocol")).containsOnly("http");
        assertThat(names(subscriptions, "subscriptionList", "subscriptionId")).allMatch(id -> id.startsWith("subsc-"));
    }

    /** CMQ's own demo sends the format JSON for a queue subscription. */
    @ParameterizedTest
    @CsvSource({"queue,JSON", "Queue,SIMPLIFIED", "QUEUE,''"})
    void subscribedQueueReceivesOnlyBody(String protocol, String format) {
        cmq.call("CreateQueue", "queueName", "orders");
        cmq.call("CreateTopic", "topicName", "news");
        var made = cmq.call(
                "Subscribe",
                "topicName",
                "news",
                "subscriptionName",
                "to-orders",
                "protocol",
                protocol,
                "endpoint",
                "ORDERS",
                "notifyStrategy",
                "BACKOFF_RETRY",
                "notifyContentFormat",
                format);

        assertThat(made).containsEntry("code", 0L).containsKey("subscriptionId");
        assertThat(attributes("to-orders"))
                .containsEntry("subscriptionId", made.getOrDefault("subscriptionId", ""))
                .containsEntry("topicOwner", CmqFixture.CREDENTIAL.secretId())
                .containsEntry("protocol", "queue")
                .containsEntry("endpoint", "orders")
                .containsEntry("notifyContentFormat", "SIMPLIFIED")
                .containsEntry("notifyStrategy", "BACKOFF_RETRY")
                .containsEntry("filterTag", List.of())
                .containsEntry("filterTags", List.of())
                .containsEntry("bindingKey", List.of())
                .containsEntry("msgCount", 0L)
                .containsEntry("createTime", CmqFixture.NOON.getEpochSecond());
        assertThat(cmq.call("PublishMessage", "topicName", "news", "msgBody", "é +"))
                .containsEntry("code", 0L)
                .containsKey("msgId");
        assertThat(cmq.call("ReceiveMessage", "queueName", "orders")).containsEntry("msgBody", "é +");
    }

    @Test
    void httpSubscriptionHasCmqDefaultsAndAttributesChangeIndividually() {
        cmq.call("CreateTopic", "topicName", "news");
        cmq.call("CreateQueue", "queueName", "dead");
        subscribe("news", "hook", HOOK);

        assertThat(attributes("hook"))
                .containsEntry("endpoint", HOOK)
                .containsEntry("notifyStrategy", "EXPONENTIAL_DECAY_RETRY")
                .containsEntry("notifyContentFormat", "JSON")
                .containsEntry("signed", 0L)
                .doesNotContainKey("deadLetterQueueName");
        set("hook", "deadLetterQueueName", "DEAD", "signatureKey", "s3cret");
        set("hook", "notifyStrategy", "backoff_retry", "ordered", "1");
        set("hook", "notifyContentFormat", "CLOUDEVENTS_BINARY", "filterTag.0", "apple", "filterTag.1", "");
        assertThat(fixture.broker.topics().subscriptions(topic()).get(0).target())
                .isEqualTo(new SubscriptionTarget.HttpTarget(
                        URI.create(HOOK),
                        RetryPolicy.BACKOFF_RETRY,
                        ContentFormat.CLOUDEVENTS_BINARY,
                        Optional.of(fixture.broker.queues().get(0).name()),
                        Optional.of(SignatureKey.of("s3cret")),
                        true,
                        true));
        assertThat(attributes("hook"))
                .containsEntry("deadLetterQueueName", "dead")
                .containsEntry("signed", 1L)
                .containsEntry("filterTag", List.of("apple"))
                .containsEntry("filterTags", List.of("apple"))
                .doesNotContainValue("s3cret");

        // The PHP SDK sends the protocol and the endpoint with every change.
        set(
                "hook",
                "protocol",
                "http",
                "endpoint",
                "https://[::1]/other",
                "deadLetterQueueName",
                "none",
                "signatureKey",
                "none");
        assertThat(attributes("hook"))
                .containsEntry("endpoint", "https://[::1]/other")
                .containsEntry("signed", 0L)
                .containsEntry("filterTag", List.of("apple"))
                .doesNotContainKey("deadLetterQueueName");
    }

    @Test
    void queueSubscriptionStrategyChangesOnlyWhenSpecified() {
        cmq.call("CreateTopic", "topicName", "news");
        cmq.call("CreateQueue", "queueName", "orders");
        cmq.call("Subscribe", "topicName", "news", "subscriptionName", "s", "protocol", "queue", "endpoint", "orders");
        assertThat(attributes("s")).containsEntry("notifyStrategy", "EXPONENTIAL_DECAY_RETRY");

        set("s", "notifyStrategy", "BACKOFF_RETRY");
        set("s", "endpoint", "orders");

        assertThat(attributes("s")).containsEntry("notifyStrategy", "BACKOFF_RETRY");
    }

    @ParameterizedTest
    @CsvSource({"http://my_service:8080/", "https://bücher.test/订单?名=值"})
    void endpointIsReturnedAsGiven(String endpoint) {
        cmq.call("CreateTopic", "topicName", "news");

        subscribe("news", "hook", endpoint);

        assertThat(attributes("hook")).containsEntry("endpoint", endpoint);
    }

    @Test
    void prefixedKeyStoredAsPlainTextStaysSoUntilReplaced() {
        cmq.call("CreateTopic", "topicName", "news");
        subscribe("news", "hook", HOOK);
        var topics = fixture.broker.topics();
        var stored = topics.subscriptions(topics.topics().get(0)).get(0);
        var plainText = new SubscriptionTarget.HttpTarget(
                URI.create(HOOK),
                RetryPolicy.BACKOFF_RETRY,
                ContentFormat.JSON,
                Optional.empty(),
                Optional.of(new SignatureKey("whsec_b2xk", false)));
        topics.update(stored, plainText, stored.filter());

        set("hook", "ordered", "1");
        set("hook", "signatureKey", "whsec_b2xk");
        assertThat(attributes("hook")).containsEntry("signed", 1L).doesNotContainKey("signatureKeyEncoding");

        set("hook", "signatureKey", "whsec_bmV3");
        assertThat(attributes("hook")).containsEntry("signatureKeyEncoding", "base64");

        set("hook", "signatureKey", "whsec_not-base64!");
        assertThat(attributes("hook")).containsEntry("signed", 1L).doesNotContainKey("signatureKeyEncoding");
    }

    @Test
    void subscriptionIncludesMetadataUnlessItOptsOut() {
        cmq.call("CreateTopic", "topicName", "news");
        subscribe("news", "new", HOOK);
        subscribe("news", "plain", HOOK, "includeMetadata", "0");
        set("plain", "ordered", "1");

        assertThat(attributes("new")).containsEntry("includeMetadata", 1L);
        assertThat(attributes("plain")).containsEntry("includeMetadata", 0L);
        set("plain", "includeMetadata", "1");
        assertThat(attributes("plain")).containsEntry("includeMetadata", 1L);
    }

    @Test
    void filterTagsSelectRecipientsUntilCleared() {
        cmq.call("CreateTopic", "topicName", "news");
        var fruit = subscribe("news", "fruit", HOOK, "filterTag.1", "apple", "filterTag.2", "pear");
        var all = subscribe("news", "all", HOOK);

        cmq.call("PublishMessage", "topicName", "news", "msgBody", "1", "msgTag.1", "pineapple");
        cmq.call("PublishMessage", "topicName", "news", "msgBody", "2", "msgTag.1", "x", "msgTag.2", "pear");
        assertThat(bodies(fruit)).containsExactly("2");
        assertThat(attributes("fruit")).containsEntry("msgCount", 1L);
        // The published Java SDK spells the action this way.
        assertThat(cmq.call("ClearSUbscriptionFIlterTags", "topicName", "news", "subscriptionName", "Fruit"))
                .containsEntry("code", 0L);
        // The Go SDKs send the parameter name with a trailing space.
        assertThat(cmq.call("ClearSubscriptionFilterTags", "topicName", "news", "subscriptionName ", "fruit"))
                .containsEntry("code", 0L);
        cmq.call("PublishMessage", "topicName", "news", "msgBody", "3");
        assertThat(bodies(fruit)).containsExactly("2", "3");
        assertThat(bodies(all)).containsExactly("1", "2", "3");
    }

    @Test
    void routingKeySelectsRecipientsOfBatch() {
        cmq.call("CreateTopic", "topicName", "news", "filterType", "2");
        var any = subscribe("news", "any", HOOK, "bindingKey.1", "sport.*", "bindingKey.2", "#.final");

        var batch = cmq.call(
                "BatchPublishMessage",
                "topicName",
                "news",
                "msgBody.0",
                "a",
                "msgBody.1",
                "b",
                "routingKey",
                "a.final");

        assertThat(names(batch, "msgList", "msgId")).hasSize(2).doesNotHaveDuplicates();
        assertThat(bodies(any)).containsExactly("a", "b");
        assertThat(attributes("any")).containsEntry("bindingKey", List.of("sport.*", "#.final"));
        set("any", "bindindKey.1", "as.php.sends.it");
        assertThat(attributes("any")).containsEntry("bindingKey", List.of("as.php.sends.it"));
        set("any", "bindingKey", "weather");
        assertThat(attributes("any")).containsEntry("bindingKey", List.of("weather"));
        assertThat(cmq.call("PublishMessage", "topicName", "news", "msgBody", "c", "routingKey", "sport.golf"))
                .containsEntry("code", 6030L);
    }

    @Test
    void unsubscribedEndpointReceivesNoMoreMessages() {
        cmq.call("CreateTopic", "topicName", "news");
        subscribe("news", "hook", HOOK);

        assertThat(cmq.call("DeleteTopic", "topicName", "news")).containsEntry("code", 4000L);
        assertThat(cmq.call("Unsubscribe", "topicName", "news", "subscriptionName", "hook"))
                .containsEntry("code", 0L);
        assertThat(cmq.call("PublishMessage", "topicName", "news", "msgBody", "x"))
                .containsEntry("code", 6030L);
        assertThat(cmq.call("DeleteTopic", "topicName", "news")).containsEntry("code", 0L);
    }

    private String subscribe(String topic, String name, String endpoint, String... more) {
        var parameters = new ArrayList<>(
                List.of("topicName", topic, "subscriptionName", name, "protocol", "http", "endpoint", endpoint));
        parameters.addAll(List.of(more));
        var answer = cmq.call("Subscribe", parameters.toArray(String[]::new));
        assertThat(answer).containsEntry("code", 0L);
        return String.valueOf(answer.get("subscriptionId"));
    }

    private void set(String subscription, String... attributes) {
        var parameters = new ArrayList<>(List.of("topicName", "news", "subscriptionName", subscription));
        parameters.addAll(List.of(attributes));
        assertThat(cmq.call("SetSubscriptionAttributes", parameters.toArray(String[]::new)))
                .containsEntry("code", 0L);
    }

    private Map<String, Object> attributes(String subscription) {
        return cmq.call("GetSubscriptionAttributes", "topicName", "news", "subscriptionName", subscription);
    }

    private Topic topic() {
        return fixture.broker.topics().find(new TopicName("news")).orElseThrow();
    }

    private List<String> bodies(String subscriptionId) {
        return fixture.broker.topics().toPush(subscriptionId).stream()
                .map(message -> message.content().body())
                .toList();
    }

    private static List<String> names(Map<String, Object> answer, String list, String member) {
        assertThat(answer).containsKey(list);
        return answer.get(list) instanceof List<?> items
                ? items.stream()
                        .map(item -> String.valueOf(((Map<?, ?>) item).get(member)))
                        .toList()
                : List.of();
    }
}
