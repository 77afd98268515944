/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.qcloud.cmq.Account;
import com.qcloud.cmq.CMQServerException;
import com.qcloud.cmq.Message;
import com.qcloud.cmq.QueueMeta;
import com.qcloud.cmq.entity.CmqConfig;
import io.quorummq.core.Limits;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs every action of the published Java SDK, which is unmodified except for its endpoint. */
final class PublishedSdkTest {
    /** The SDK signs with the wall clock. */
    private final Instant now = InstantSource.system().instant();

    private final CmqFixture fixture = new CmqFixture(now, Map.of());

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"POST,sha1", "POST,sha256", "GET,sha256"})
    void everyQueueActionWorks(String method, String hash) throws Exception {
        var account = account(method, hash);
        var meta = new QueueMeta();
        meta.visibilityTimeout = 20;
        account.createQueue("sdk-queue", meta);
        account.createQueue("sdk-other", new QueueMeta());
        var queue = account.getQueue("sdk-queue");

        var names = new ArrayList<String>();
        assertThat(account.listQueue("SDK", 0, 50, names)).isEqualTo(2);
        assertThat(names).containsExactly("sdk-other", "sdk-queue");
        var changed = new QueueMeta();
        changed.visibilityTimeout = 25;
        changed.rewindSeconds = 60;
        queue.setQueueAttributes(changed);
        var attributes = queue.getQueueAttributes();
        assertThat(attributes.visibilityTimeout).isEqualTo(25);
        assertThat(attributes.maxMsgSize).isEqualTo(1_048_576);
        assertThat(attributes.rewindSeconds).isEqualTo(60);

        var body = "héllo &=+%/?#:;\"' <x> 中文 😀\ttab\nline2 a_b";
        var id = queue.send(body).getMsgId();
        var received = queue.receiveMessage();
        assertThat(received.msgBody).isEqualTo(body);
        assertThat(received.msgId).isEqualTo(id);
        assertThat(received.dequeueCount).isEqualTo(1);
        assertThat(received.nextVisibleTime).isEqualTo(now.getEpochSecond() + 25);
        queue.deleteMessage(received.receiptHandle);

        queue.send("later", 10);
        assertThat(queue.getQueueAttributes().delayMsgNum).isEqualTo(1);
        assertThatThrownBy(queue::receiveMessage)
                .isInstanceOf(CMQServerException.class)
                .asString()
                .contains("7000");
        fixture.clock.advance(Duration.ofSeconds(10));
        queue.batchDeleteMessage(List.of(queue.receiveMessage().receiptHandle));

        var bodies = IntStream.range(0, 16).mapToObj(i -> "m" + i).toList();
        assertThat(queue.batchSend(bodies)).hasSize(16);
        var messages = queue.batchReceiveMessage(16);
        assertThat(messages).extracting((Message message) -> message.msgBody).containsExactlyElementsOf(bodies);
        queue.batchDeleteMessage(
                messages.stream().map(message -> message.receiptHandle).toList());
        assertThat(queue.getQueueAttributes().inactiveMsgNum).isZero();

        assertThatThrownBy(() -> queue.deleteMessage("123"))
                .isInstanceOf(CMQServerException.class)
                .asString()
                .contains("4430");
        queue.rewindQueue((int) now.getEpochSecond());
        account.deleteQueue("sdk-queue");
        account.deleteQueue("sdk-other");
        assertThat(fixture.broker.queues()).isEmpty();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"POST,sha1", "GET,sha256"})
    void everyTopicActionWorks(String method, String hash) throws Exception {
        var account = account(method, hash);
        account.createQueue("sdk-queue", new QueueMeta());
        var queue = account.getQueue("sdk-queue");
        account.createTopic("sdk-topic", 65_536);
        account.createTopic("sdk-routes", 1_048_576, 2);
        var names = new ArrayList<String>();
        assertThat(account.listTopic("SDK", names, 0, 50)).isEqualTo(2);
        assertThat(names).containsExactly("sdk-routes", "sdk-topic");
        var topic = account.getTopic("sdk-topic");
        topic.setTopicAttributes(2048);
        var attributes = topic.getTopicAttributes();
        assertThat(attributes.maxMsgSize).isEqualTo(2048);
        assertThat(attributes.filterType).isEqualTo(1);
        assertThat(attributes.createTime).isEqualTo((int) now.getEpochSecond());

        account.createSubscribe("sdk-topic", "to-queue", "sdk-queue", "queue");
        account.createSubscribe(
                "sdk-topic",
                "hook",
                "http://127.0.0.1:9/",
                "http",
                List.of("apple", "pear"),
                null,
                "EXPONENTIAL_DECAY_RETRY",
                "SIMPLIFIED");
        names.clear();
        assertThat(topic.ListSubscription(0, 50, "", names)).isEqualTo(2);
        assertThat(names).containsExactly("hook", "to-queue");
        var subscription = account.getSubscription("sdk-topic", "hook");
        var meta = subscription.getSubscriptionAttributes();
        assertThat(meta.FilterTag).containsExactly("apple", "pear");
        meta.NotifyStrategy = "BACKOFF_RETRY";
        meta.FilterTag.remove("pear");
        subscription.SetSubscriptionAttributes(meta);
        meta = subscription.getSubscriptionAttributes();
        assertThat(meta.Endpoint).isEqualTo("http://127.0.0.1:9/");
        assertThat(meta.Protocal).isEqualTo("http");
        assertThat(meta.NotifyStrategy).isEqualTo("BACKOFF_RETRY");
        assertThat(meta.NotifyContentFormat).isEqualTo("SIMPLIFIED");
        assertThat(meta.FilterTag).containsExactly("apple");

        assertThat(topic.publishMessage("to all")).isNotEmpty();
        assertThat(topic.publishMessage("héllo", List.of("apple"), "")).isNotEmpty();
        assertThat(topic.batchPublishMessage(List.of("a", "b"))).hasSize(2);
        assertThat(queue.batchReceiveMessage(16))
                .extracting((Message message) -> message.msgBody)
                .containsExactly("to all", "héllo", "a", "b");
        assertThat(subscription.getSubscriptionAttributes().msgCount).isEqualTo(1);
        subscription.ClearFilterTags();
        assertThat(subscription.getSubscriptionAttributes().FilterTag).isNullOrEmpty();

        account.createSubscribe(
                "sdk-routes", "sport", "sdk-queue", "queue", null, List.of("sport.*"), "BACKOFF_RETRY", "SIMPLIFIED");
        var routes = account.getTopic("sdk-routes");
        assertThat(routes.publishMessage("goal", "sport.football")).isNotEmpty();
        assertThat(routes.batchPublishMessage(List.of("c", "d"), "sport.golf")).hasSize(2);
        assertThat(account.getSubscription("sdk-routes", "sport").getSubscriptionAttributes().bindingKey)
                .containsExactly("sport.*");
        assertThatThrownBy(() -> routes.publishMessage("rain", "weather"))
                .isInstanceOf(CMQServerException.class)
                .asString()
                .contains("6030");

        account.deleteSubscribe("sdk-routes", "sport");
        account.deleteTopic("sdk-routes");
        assertThatThrownBy(() -> account.deleteTopic("sdk-topic")).isInstanceOf(CMQServerException.class);
        account.deleteSubscribe("sdk-topic", "to-queue");
        account.deleteSubscribe("sdk-topic", "hook");
        account.deleteTopic("sdk-topic");
        assertThat(fixture.broker.topics().topics()).isEmpty();
    }

    @Test
    void writingBackUnchangedAttributesSetsNoLimit() throws Exception {
        fixture.broker.createUngoverned("from-jms");
        var queue = account("POST", "sha1").getQueue("from-jms");

        var attributes = queue.getQueueAttributes();
        attributes.visibilityTimeout = 5;
        queue.setQueueAttributes(attributes);

        assertThat(fixture.broker.queues().get(0).attributes())
                .isEqualTo(AttributeChanges.none()
                        .with(QueueAttribute.VISIBILITY_TIMEOUT, 5)
                        .applyTo(QueueAttributes.UNSET, Limits.DEFAULT));
    }

    private Account account(String method, String hash) {
        var config = new CmqConfig();
        config.setEndpoint(fixture.server.endpoints().get(0).toString());
        config.setSecretId(CmqFixture.CREDENTIAL.secretId());
        config.setSecretKey(CmqFixture.CREDENTIAL.secretKey());
        config.setMethod(method);
        config.setSignMethod(hash);
        return new Account(config);
    }
}
