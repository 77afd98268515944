/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.qcloud.cmq.Account;
import com.qcloud.cmq.CMQServerException;
import com.qcloud.cmq.Message;
import com.qcloud.cmq.QueueMeta;
import com.qcloud.cmq.entity.CmqConfig;
import io.quorummq.core.credential.Credential;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests one topic on a real node with the published CMQ Java SDK, unchanged except for its endpoint, and JMS clients of
 * three protocols.
 */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
final class MultiProtocolTopicTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final long SOON = 20_000;

    private final Account account = account(SharedOpenWireNode.CREDENTIAL);

    @Test
    void publishOverAnyProtocolReachesSubscribersOfAllProtocols() throws Exception {
        account.createQueue("all-queue", new QueueMeta());
        account.createTopic("all", 65_536);
        account.createSubscribe("all", "to-queue", "all-queue", "queue");
        var topic = account.getTopic("all");
        try (var core = NODE.core();
                var amqp = NODE.amqp();
                var classic = NODE.classic("")) {
            var subscribers = new ArrayList<MessageConsumer>();
            for (var connection : List.of(core, amqp, classic)) {
                var session = connection.createSession();
                subscribers.add(session.createConsumer(session.createTopic("all")));
            }

            topic.publishMessage("by the SDK");
            topic.batchPublishMessage(List.of("in a", "batch"));
            publish(core, "by core");
            publish(amqp, "by AMQP");
            publish(classic, "by OpenWire");

            var all = List.of("by the SDK", "in a", "batch", "by core", "by AMQP", "by OpenWire");
            for (var subscriber : subscribers) {
                var texts = new ArrayList<String>();
                for (var ignored : all) {
                    texts.add(subscriber.receive(SOON).getBody(String.class));
                }
                assertThat(texts).containsExactlyElementsOf(all);
            }
            assertThat(account.getQueue("all-queue").batchReceiveMessage(16))
                    .extracting((Message message) -> message.msgBody)
                    .containsExactlyElementsOf(all);
        }
    }

    @Test
    void openWireSendCreatesTheDeletedSubscriptionOfItsQualifiedName() throws Exception {
        try (var core = NODE.core();
                var classic = NODE.classic("")) {
            var session = classic.createSession();
            var producer = session.createProducer(session.createTopic("qualified::qualified-reader"));
            producer.send(session.createTextMessage("deleted"));
            var admin = ((ActiveMQSession) core.createSession()).getCoreSession();
            admin.deleteQueue("qualified-reader");

            producer.send(session.createTextMessage("late"));

            // On another shard, the send is confirmed while it is still in the outbox.
            var reader = SimpleString.of("qualified-reader");
            await().until(() -> admin.queueQuery(reader).getMessageCount() == 1);
        }
    }

    @Test
    void sdkCreatesUpdatesAndDeletesTopicsAndSubscriptions() throws Exception {
        account.createQueue("sdk-queue", new QueueMeta());
        var queue = account.getQueue("sdk-queue");
        account.createTopic("sdk-tags", 65_536);
        account.createTopic("sdk-routes", 1_048_576, 2);
        var names = new ArrayList<String>();
        assertThat(account.listTopic("SDK-", names, 0, 50)).isEqualTo(2);
        assertThat(names).containsExactly("sdk-routes", "sdk-tags");
        var tags = account.getTopic("sdk-tags");
        tags.setTopicAttributes(2048);
        assertThat(tags.getTopicAttributes().maxMsgSize).isEqualTo(2048);

        account.createSubscribe(
                "sdk-tags", "fruit", "sdk-queue", "queue", List.of("apple"), null, "BACKOFF_RETRY", "JSON");
        var fruit = account.getSubscription("sdk-tags", "fruit");
        var meta = fruit.getSubscriptionAttributes();
        meta.FilterTag.add("pear");
        fruit.SetSubscriptionAttributes(meta);
        names.clear();
        assertThat(tags.ListSubscription(0, 50, "", names)).isEqualTo(1);
        assertThat(names).containsExactly("fruit");
        tags.publishMessage("a pear", List.of("pear"), "");
        assertThatThrownBy(() -> tags.publishMessage("no fruit")).asString().contains("(10730)");
        fruit.ClearFilterTags();
        tags.publishMessage("anything");

        account.createSubscribe(
                "sdk-routes", "sport", "sdk-queue", "queue", null, List.of("sport.*"), "BACKOFF_RETRY", "SIMPLIFIED");
        var routes = account.getTopic("sdk-routes");
        routes.publishMessage("goal", "sport.football");
        routes.batchPublishMessage(List.of("hole", "in one"), "sport.golf");
        assertThat(queue.batchReceiveMessage(16))
                .extracting((Message message) -> message.msgBody)
                .containsExactly("a pear", "anything", "goal", "hole", "in one");

        assertThatThrownBy(() -> account.deleteTopic("sdk-tags")).isInstanceOf(CMQServerException.class);
        account.deleteSubscribe("sdk-tags", "fruit");
        account.deleteSubscribe("sdk-routes", "sport");
        account.deleteTopic("sdk-tags");
        account.deleteTopic("sdk-routes");
        names.clear();
        assertThat(account.listTopic("sdk-", names, 0, 50)).isZero();
    }

    private static void publish(Connection connection, String text) throws JMSException {
        try (Session session = connection.createSession()) {
            session.createProducer(session.createTopic("all")).send(session.createTextMessage(text));
        }
    }

    private static Account account(Credential credential) {
        var config = new CmqConfig();
        config.setEndpoint(NODE.cmqEndpoint().toString());
        config.setSecretId(credential.secretId());
        config.setSecretKey(credential.secretKey());
        config.setPrintSlow(false);
        return new Account(config);
    }
}
