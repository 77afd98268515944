/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.AMQP;
import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CMQ;
import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ManagementClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the address settings whose code in Artemis is replaced or bypassed. */
final class AddressSettingsTest {
    private static final long PATIENCE = 20_000;
    private static final Duration DISTANT = Duration.ofMinutes(30);

    /** Each line has a match and its settings. */
    private static final String SETTINGS = """
            stamped enable-ingress-timestamp=true
            backoff redelivery-delay=10000 redelivery-delay-multiplier=3 max-redelivery-delay=50000 max-delivery-attempts=4
            spread redelivery-delay=60000 redelivery-collision-avoidance-factor=0.5
            named max-delivery-attempts=1 dead-letter-address=dead auto-create-dead-letter-resources=true \
            dead-letter-queue-prefix=d- dead-letter-queue-suffix=-q expiry-address=expired \
            auto-create-expiry-resources=true expiry-queue-prefix=e- expiry-queue-suffix=-q
            fixed expiry-delay=7200000
            raised min-expiry-delay=7200000
            lowered max-expiry-delay=7200000
            counted max-size-messages=1 page-limit-messages=3 page-full-policy=FAIL
            measured max-size-bytes=1 page-size-bytes=10K page-limit-bytes=20K page-full-policy=FAIL
            window id-cache-size=2
            slow slow-consumer-threshold=1 slow-consumer-threshold-measurement-unit=MESSAGES_PER_SECOND \
            slow-consumer-check-period=1 slow-consumer-policy=KILL
            grouped.# default-group-buckets=1 default-group-first-key=isFirst default-group-rebalance=true
            gathered default-consumers-before-dispatch=2
            single default-max-consumers=1
            purged default-purge-on-no-consumers=true
            closed auto-create-addresses=false auto-create-queues=false
            jms.queue.closed auto-create-queues=false
            """;

    private static TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    static void start(@TempDir Path home) {
        var settings =
                elements(SETTINGS).replaceAll("(?m)^(\\S+)(.*)$", "<address-setting match='$1'>$2</address-setting>");
        engine = TestEngine.withBrokerXml(
                home,
                xml -> xml.replace("</address-settings>", settings + "</address-settings>")
                        .replace("?", "?anycastPrefix=one/;multicastPrefix=all/;"));
    }

    private static String elements(String settings) {
        return settings.replaceAll("(\\S+)=(\\S+)", "<$1>$2</$1>");
    }

    @BeforeEach
    void connect() throws JMSException {
        clients = new ProtocolTestClients(engine);
    }

    @AfterEach
    void disconnect() throws JMSException {
        clients.close();
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @Test
    void queueWithOnlyDelayedMessagesIsNotAutoDeleted(@TempDir Path home) throws Exception {
        try (var own = TestEngine.withBrokerXml(
                home,
                xml -> xml.replace("<auto-delete-queues>false", "<auto-delete-queues>true")
                        .replace(
                                "<acceptors>",
                                "<address-queue-scan-period>100</address-queue-scan-period><acceptors>"))) {
            try (var sender = new ProtocolTestClients(own)) {
                sender.send(
                        CORE,
                        "later",
                        Session::createMessage,
                        producer -> producer.setDeliveryDelay(DISTANT.toMillis()));
            }
            own.server().createQueue(QueueConfiguration.of("empty").setAutoCreated(true));

            own.restart();

            assertThat(own.gate("later")).isNotNull();
            await().until(() -> own.gate("empty") == null);
            assertThat(own.gate("later").getScheduledCount()).isOne();
            assertThat(own.gate("later").isAutoDelete()).isTrue();
            await().until(() -> own.gate("later").getScheduledSize() > 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default-non-destructive=true", "default-last-value-key=key", "default-ring-size=1"})
    void queueDefaultsDoNotApplyToDelayBuckets(String setting, @TempDir Path home) throws Exception {
        try (var own = TestEngine.with(home, elements(setting))) {
            own.server()
                    .createQueue(QueueConfiguration.of("plain")
                            .setNonDestructive(false)
                            .setLastValueKey(""));
            own.sendTo("plain", "once", DISTANT);
            // Earlier releases stored the defaults with the bucket.
            own.server()
                    .updateQueue(QueueConfiguration.of(own.buckets().get(0).getName())
                            .setNonDestructive(true));
            own.restart();
            await().until(() -> own.gate("plain").getScheduledCount() == 1);
            assertThat(own.buckets()).singleElement().matches(bucket -> bucket.getMessageCount() == 1);
            assertThat(own.buckets().get(0).getRingSize()).isEqualTo(-1);

            own.gate("plain").deliverScheduledMessages();

            assertThat(own.take("plain", 1)).containsExactly("once");
            await().until(() -> own.buckets().get(0).getMessageCount() == 0);
        }
    }

    @Test
    void ingressTimestampIsAddedForEveryProtocol() throws Exception {
        engine.create("stamped", QueueAttributes.DEFAULT);
        var start = System.currentTimeMillis();
        for (var protocol : Protocol.values()) {
            clients.send(protocol, "stamped", "text");

            assertThat((Long) clients.receiveJms(CORE, "stamped", Message.class)
                            .getObjectProperty("_AMQ_INGRESS_TIMESTAMP"))
                    .as("%s", protocol)
                    .isGreaterThanOrEqualTo(start);
        }
    }

    @Test
    void redeliveryDelayGrowsToItsMaximumUntilTheAttemptsAreUsedUp() throws Exception {
        clients.send(CORE, "backoff", "failing");
        for (var delay : List.of(10_000, 30_000, 50_000)) {
            var start = System.currentTimeMillis();
            rollBack("backoff", 1);

            assertThat(dueTimes("backoff", 1).getMin()).isBetween(start + delay, System.currentTimeMillis() + delay);
            engine.gate("backoff").deliverScheduledMessages();
        }
        rollBack("backoff", 1);
        assertThat(clients.receive(CORE, "DLQ")).isEqualTo("failing");
    }

    @Test
    void collisionAvoidanceSpreadsRedeliveries() throws Exception {
        for (var i = 0; i < 20; i++) {
            clients.send(CORE, "spread", "failing");
        }
        rollBack("spread", 20);

        var due = dueTimes("spread", 20);
        assertThat(due.getMax() - due.getMin()).isBetween(10_000L, 60_000 + PATIENCE);
    }

    private void rollBack(String queue, int count) throws JMSException {
        try (var session = clients.session(CORE, Session.SESSION_TRANSACTED)) {
            var consumer = session.createConsumer(session.createQueue(queue));
            for (var i = 0; i < count; i++) {
                assertThat(consumer.receive(PATIENCE)).isNotNull();
            }
            session.rollback();
        }
    }

    private static LongSummaryStatistics dueTimes(String queue, int count) {
        return await().until(engine.gate(queue)::getScheduledMessages, all -> all.size() == count).stream()
                .mapToLong(MessageReference::getScheduledDeliveryTime)
                .summaryStatistics();
    }

    @Test
    void automaticDeadLetterAndExpiryQueuesHaveTheConfiguredNames() throws Exception {
        clients.send(CORE, "named", "failing");
        rollBack("named", 1);
        clients.send(CORE, "named", "old");
        await().until(() -> new ManagementClient(clients, "queue.named").number("expireMessages", "") == 1);

        assertThat(clients.receive(CORE, "dead::d-named-q")).isEqualTo("failing");
        assertThat(clients.receive(CORE, "expired::e-named-q")).isEqualTo("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fixed", "raised", "lowered"})
    void expiryDelayAppliesToADelayedHttpMessage(String queue) throws Exception {
        engine.create(queue, QueueAttributes.DEFAULT);
        var start = System.currentTimeMillis();
        engine.sendTo(queue, "text", DISTANT);
        var end = System.currentTimeMillis();
        dueTimes(queue, 1);
        engine.gate(queue).deliverScheduledMessages();

        assertThat(clients.receiveJms(AMQP, queue, Message.class).getJMSExpiration() - 7_200_000)
                .isBetween(start, end);
    }

    @ParameterizedTest
    @ValueSource(strings = {"counted", "measured"})
    void pageLimitRejectsSends(String queue) {
        assertThatThrownBy(() -> {
                    for (var i = 0; i < 100; i++) {
                        clients.send(CORE, queue, "x".repeat(2000));
                    }
                })
                .hasMessageContaining("is full");
        assertThatThrownBy(() -> clients.send(CMQ, queue, "text")).hasMessageContaining(queue);
    }

    @Test
    void idCacheSizeLimitsDuplicateDetection() throws Exception {
        for (var id : List.of("a", "a", "b", "c", "a")) {
            sendWith(CORE, "window", "_AMQ_DUPL_ID", id);
        }

        assertThat(engine.take("window", 4)).containsExactly("a", "b", "c", "a");
    }

    @Test
    void slowConsumerIsDisconnected() throws Exception {
        for (var i = 0; i < 5; i++) {
            clients.send(CORE, "slow", "waiting");
        }
        var session = clients.session(CORE);
        session.createConsumer(session.createQueue("slow"));

        await().until(() -> engine.gate("slow").getConsumerCount() == 0);
    }

    @ParameterizedTest
    @CsvSource({"CORE, CORE", "CORE, AMQP", "AMQP, CORE", "AMQP, AMQP"})
    void groupsShareABucketAndStartAgainWithANewConsumer(Protocol from, Protocol to) throws Exception {
        var queue = "grouped." + from + to;
        var session = clients.session(to);
        var consumer = session.createConsumer(session.createQueue(queue));
        sendWith(from, queue, "JMSXGroupID", "red");
        sendWith(from, queue, "JMSXGroupID", "blue");
        assertThat(consumer.receive(PATIENCE).getBooleanProperty("isFirst")).isTrue();
        assertThat(consumer.receive(PATIENCE).getBooleanProperty("isFirst")).isFalse();

        session.createConsumer(session.createQueue(queue), "color = 'none'");
        sendWith(from, queue, "JMSXGroupID", "red");
        assertThat(consumer.receive(PATIENCE).getBooleanProperty("isFirst")).isTrue();
    }

    @Test
    void waitingHttpRequestsCountAsOneConsumerBeforeDispatch() throws Exception {
        clients.send(CORE, "gathered", "text");
        assertThat(engine.receiveFrom("gathered", 1, Duration.ofMillis(50))).isEmpty();

        var session = clients.session(CORE);
        session.createConsumer(session.createQueue("gathered"), "color = 'none'");

        assertThat(clients.receive(CMQ, "gathered")).isEqualTo("text");
    }

    @Test
    void consumerAboveTheMaximumIsRejected() throws Exception {
        var session = clients.session(CORE);
        var queue = session.createQueue("single");
        session.createConsumer(queue);

        assertThatThrownBy(() -> session.createConsumer(queue)).hasMessageContaining("Maximum Consumer Limit");
    }

    @Test
    void lastConsumerPurgesVisibleAndDelayedMessages() throws Exception {
        try (var session = clients.session(CORE)) {
            session.createConsumer(session.createQueue("purged"), "color = 'none'");
            for (var delay : List.of(Duration.ZERO, Duration.ofSeconds(110), DISTANT)) {
                engine.sendTo("purged", "text", delay);
            }
            await().until(() -> engine.gate("purged").getMessageCount() == 3);
        }

        await().until(() -> engine.gate("purged").getMessageCount() == 0);
    }

    @Test
    void undeclaredDivertIsDeletedByPolicy(@TempDir Path home) throws Exception {
        try (var own = TestEngine.with(home, elements("config-delete-diverts=FORCE"))) {
            var divert = "<diverts><divert name='old'>" + elements("address=from forwarding-address=DLQ");
            own.apply(xml -> xml.replace("<addresses>", divert + "</divert></diverts><addresses>"));
            assertThat(own.server().getActiveMQServerControl().getDivertNames()).containsExactly("old");

            own.apply(xml -> xml);
            own.restart();

            assertThat(own.server().getActiveMQServerControl().getDivertNames()).isEmpty();
        }
    }

    @Test
    void automaticCreationCanBeDisabled() {
        for (var protocol : List.of(CORE, AMQP)) {
            assertThatThrownBy(() -> clients.send(protocol, "closed", "text"), protocol.name())
                    .isInstanceOf(JMSException.class);
        }
        assertThat(engine.server().getAddressInfo(SimpleString.of("closed"))).isNull();
    }

    @Test
    void undeclaredAddressIsDeletedByPolicy(@TempDir Path home) throws Exception {
        try (var own = TestEngine.with(home, elements("config-delete-addresses=FORCE config-delete-queues=FORCE"))) {
            own.apply(xml -> xml.replace("<addresses>", "<addresses><address name='old'><multicast/></address>"));
            assertThat(own.server().getAddressInfo(SimpleString.of("old"))).isNotNull();
            own.sendTo("DLQ", "delayed", DISTANT);

            own.apply(xml -> xml);
            assertThat(own.server().getAddressInfo(SimpleString.of("old"))).isNull();

            own.restart();
            assertThat(own.buckets()).hasSize(1);
            await().until(() -> own.gate("DLQ").getScheduledCount() == 1);
        }
    }

    @Test
    void prefixesOfTheAcceptorSelectTheRoutingType() throws Exception {
        var session = clients.session(CORE);
        var subscriber = session.createConsumer(session.createTopic("all/news"));
        session.createProducer(session.createTopic("all/news")).send(session.createMessage());
        clients.send(CORE, "one/jobs", "job");

        assertThat(subscriber.receive(PATIENCE)).isNotNull();
        assertThat(engine.server().getAddressInfo(SimpleString.of("news")).getRoutingTypes())
                .containsExactly(RoutingType.MULTICAST);
        assertThat(clients.receive(CMQ, "jobs")).isEqualTo("job");
    }

    private void sendWith(Protocol protocol, String queue, String property, String value) throws JMSException {
        clients.send(protocol, queue, session -> {
            var message = session.createTextMessage(value);
            message.setStringProperty(property, value);
            return message;
        });
    }
}
