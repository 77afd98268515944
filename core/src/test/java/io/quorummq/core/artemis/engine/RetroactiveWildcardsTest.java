/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.persistence.config.PersistedDivertConfiguration;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests wildcard subscribers of topics with {@code retroactive-message-count}. */
final class RetroactiveWildcardsTest {
    private static final String SETTING = "<retroactive-message-count>2</retroactive-message-count>";
    private static final String INTERNAL = "$.artemis.internal.news.#.";

    @Test
    void subscriberGetsTheHistoryOfEachTopicAndThenEachMessageOnce(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING);
                var connection = engine.amqp()) {
            var session = connection.createSession();
            publish(session, "news.sport", "forgotten", "a", "b");
            publish(session, "news.art", "c");
            publish(session, "weather", "d");

            var first = session.createConsumer(session.createTopic("news.#"));
            var second = session.createConsumer(session.createTopic("news.#"), "label <> 'a'");
            var all = session.createConsumer(session.createTopic("#"), "label IN ('d', 'e', 'end')");
            var exact = session.createConsumer(session.createTopic("news.sport"));
            publish(session, "news.sport", "e", "end");

            assertThat(untilEnd(first))
                    .containsExactlyInAnyOrder("news.sport a", "news.sport b", "news.art c", "news.sport e");
            assertThat(untilEnd(second)).containsExactlyInAnyOrder("news.sport b", "news.art c", "news.sport e");
            assertThat(untilEnd(all)).containsExactly("weather d", "news.sport e");
            assertThat(untilEnd(exact)).containsExactly("news.sport a", "news.sport b", "news.sport e");
        }
    }

    @Test
    void durableWildcardSubscriptionMakesNoTopicOfADeclaredQueue(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING)) {
            engine.server()
                    .createQueue(QueueConfiguration.of("all").setAddress("#").setRoutingType(RoutingType.MULTICAST));

            engine.restart();

            assertThat(engine.server().getAddressInfo(SimpleString.of("DLQ")).getRoutingTypes())
                    .containsExactly(RoutingType.ANYCAST);
        }
    }

    @Test
    void subscribersGetNoUndeliverableDeadLetter(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING);
                var connection = engine.amqp()) {
            var session = connection.createSession();
            var early = session.createConsumer(session.createTopic("#"), "label IS NOT NULL");
            var message = new CoreMessage(engine.server().getStorageManager().generateID(), 100)
                    .setAddress("news.sport")
                    .setRoutingType(RoutingType.MULTICAST)
                    .putStringProperty("label", "a");

            var why = new Undeliverable(SimpleString.of("news.sport::gone"), "test", false, false);
            assertThat(DeadLetters.of(engine.server()).storeUndeliverableCopy(message, why, null))
                    .isTrue();
            await().until(() -> engine.gate("DLQ").getMessageCount() == 1);
            var late = session.createConsumer(session.createTopic("#"), "label IS NOT NULL");
            publish(session, "news.sport", "end");

            assertThat(untilEnd(early)).as("early").isEmpty();
            assertThat(untilEnd(late)).as("late").isEmpty();
        }
    }

    @Test
    void subscriberDoesNotGetTheHistoryOfAnExpiryQueue(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING);
                var connection = engine.amqp()) {
            var session = connection.createSession();
            engine.create("ExpiryQueue", QueueAttributes.DEFAULT);
            engine.server()
                    .createQueue(QueueConfiguration.of("absent")
                            .setAddress("news.sport")
                            .setRoutingType(RoutingType.MULTICAST));
            publish(session, "news.sport", "a");
            await().until(() -> engine.gate("absent").expireReferences((Filter) null) == 1);
            await().until(() -> engine.gate("ExpiryQueue").getMessageCount() == 1);

            var all = session.createConsumer(session.createTopic("#"), "label IS NOT NULL");
            publish(session, "news.sport", "end");

            assertThat(untilEnd(all)).containsExactly("news.sport a");
        }
    }

    @Test
    void topicThatIsOlderThanTheSettingGetsAHistory(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, "<retroactive-message-count>0</retroactive-message-count>")) {
            engine.server().addAddressInfo(new AddressInfo(SimpleString.of("news.sport"), RoutingType.MULTICAST));

            engine.restart(xml -> xml.replace(">0</retroactive", ">2</retroactive"));

            try (var connection = engine.core()) {
                assertHistoryIsServed(connection.createSession(), "news.", "news.sport");
            }
            assertThat(engine.engine().splitCheck().crossingRoute(TenantName.DEFAULT, NameRange.ofPrefix("news")))
                    .hasValueSatisfying(reason -> assertThat(reason).contains("retroactive"));
        }
    }

    @Test
    void tenantOfAnotherShardGetsItsOwnHistory(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING).asShard(1)) {
            var tenants = engine.broker().tenants().orElseThrow();
            for (var tenant : List.of("near", "far")) {
                TestEngine.now(tenants.ownership().adopt(new Tenant(new TenantName(tenant), Map.of()).onShard(1)));
                var login = new Credential("AKID" + tenant, "secret")
                        .withFullAccess()
                        .withTenant(tenant);
                engine.credentials().put(login.secretId(), login);
                try (var connection = new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port())
                        .createConnection(login.secretId(), login.secretKey())) {
                    connection.start();
                    assertHistoryIsServed(connection.createSession(), tenant + ".", "sport");
                }
            }
        }
    }

    private static void assertHistoryIsServed(Session session, String prefix, String shown) throws JMSException {
        var topic = prefix + "sport";
        publish(session, topic, "forgotten", "a", "b");
        var wildcard = session.createConsumer(session.createTopic(prefix + "#"));
        var exact = session.createConsumer(session.createTopic(topic));
        publish(session, topic, "c", "end");

        assertThat(untilEnd(wildcard)).containsExactly(shown + " a", shown + " b", shown + " c");
        assertThat(untilEnd(exact)).containsExactly(shown + " a", shown + " b", shown + " c");
    }

    @Test
    void divertAndQueueThatWereStoredForAWildcardAreDeleted(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTING)) {
            var queue = QueueConfiguration.of(INTERNAL + "queue.multicast.retro")
                    .setAddress(INTERNAL + "address.retro")
                    .setRoutingType(RoutingType.MULTICAST);
            engine.server()
                    .updateQueue(engine.server()
                            .createQueue(queue)
                            .getQueueConfiguration()
                            .setFilterString("label IS NOT NULL"));
            engine.server()
                    .getStorageManager()
                    .storeDivertConfiguration(new PersistedDivertConfiguration(new DivertConfiguration()
                            .setName(INTERNAL + "divert.retro")
                            .setAddress("news.#")
                            .setForwardingAddress(INTERNAL + "address.retro")));

            engine.restart();

            assertThat(engine.server().locateQueue(queue.getName())).isNull();
            try (var connection = engine.core()) {
                var session = connection.createSession();
                publish(session, "news.sport", "a");
                var subscriber = session.createConsumer(session.createTopic("news.#"));
                publish(session, "news.sport", "end");

                assertThat(untilEnd(subscriber)).containsExactly("news.sport a");
            }
        }
    }

    private static void publish(Session session, String topic, String... labels) throws JMSException {
        for (var label : labels) {
            var message = session.createMessage();
            message.setStringProperty("label", label);
            session.createProducer(session.createTopic(topic)).send(message);
        }
    }

    private static List<String> untilEnd(MessageConsumer consumer) throws JMSException {
        var received = new ArrayList<String>();
        for (var message = consumer.receive(30_000);
                !message.getStringProperty("label").equals("end");
                message = consumer.receive(30_000)) {
            received.add(
                    ((Topic) message.getJMSDestination()).getTopicName() + " " + message.getStringProperty("label"));
        }
        return received;
    }
}
