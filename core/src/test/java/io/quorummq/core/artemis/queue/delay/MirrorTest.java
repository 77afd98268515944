/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.FreePort;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.TestSeed;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.amqpBrokerConnectivity.AMQPBrokerConnectConfiguration;
import org.apache.activemq.artemis.core.config.amqpBrokerConnectivity.AMQPMirrorBrokerConnectionElement;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the target of a mirror holds the messages that its source holds, wherever they wait. */
@Tag("slow")
class MirrorTest {
    private static final Duration SOON = Duration.ofSeconds(100);
    private static final Duration LATER = Duration.ofHours(2);
    private static final String LARGE = "x".repeat(200_000);
    private static final String QUEUES = """
            <addresses>
              <address name="orders"><anycast><queue name="orders"/></anycast></address>
              <address name="news"><multicast><queue name="first"/><queue name="second"/></multicast></address>
            """;

    private final SettableClock clock = SettableClock.stopped();

    @TempDir
    Path home;

    private TestEngine source;
    private TestEngine target;

    @AfterEach
    void stop() {
        if (source != null) {
            source.close();
        }
        target.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void delayedMessagesAreMirroredOnceAcrossFailovers(String settings) throws Exception {
        start(settings);

        target.restart(() -> unchecked(() -> {
            source.sendTo("orders", "soon", SOON);
            try (var clients = new ProtocolTestClients(source);
                    var amqp = new AmqpClient(source)) {
                clients.send(
                        Protocol.CORE,
                        "orders",
                        session -> session.createTextMessage("later"),
                        producer -> producer.setDeliveryDelay(LATER.toMillis()));
                amqp.send("orders", Message.create(LARGE).annotation("x-opt-delivery-delay", LATER.toMillis()));
            }
            source.restart();
            return null;
        }));
        awaitBoth("orders", 3);
        target.restart();
        awaitBoth("orders", 3);
        assertThat(target.counts("orders").delayed()).isEqualTo(3);

        clock.advance(LATER.plusMinutes(5));
        await().until(() ->
                source.counts("orders").delayed() + target.counts("orders").delayed() == 0);
        awaitBoth("orders", 3);
        source.restart();
        assertThat(source.take("orders", 3)).containsExactlyInAnyOrder("soon", "later", LARGE);
        awaitBoth("orders", 0);
    }

    /** The first body is compressed to an ordinary message, and the second stays a large one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compressedBytesArriveWhole(boolean isTunneled) throws Exception {
        var mirror = "<mirror><property key=\"tunnel-core-messages\" value=\"" + isTunneled + "\"/></mirror>";
        target = TestEngine.inMemory(Files.createDirectory(home.resolve("target")));
        source = TestEngine.withBrokerXml(
                Files.createDirectory(home.resolve("source")),
                xml -> mirrorTo(target).apply(xml).replace("<mirror/>", mirror));
        var noise = new byte[150_000];
        new Random(TestSeed.get()).nextBytes(noise);

        for (var body : List.of(new byte[150_000], Arrays.copyOf(noise, 600_000))) {
            try (var producer = source.compressingCore();
                    var sending = producer.createSession();
                    var consumer = target.amqp();
                    var receiving = consumer.createSession()) {
                var message = sending.createBytesMessage();
                message.writeBytes(body);
                var mirrored = receiving.createConsumer(receiving.createQueue("files"));
                sending.createProducer(sending.createQueue("files")).send(message);

                assertThat(Arrays.mismatch(mirrored.receive(20_000).getBody(byte[].class), body))
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    void messageStaysAtTheTargetWhileItWaitsForRedelivery() throws Exception {
        start("<redelivery-delay>" + LATER.toMillis() + "</redelivery-delay>");
        source.send("released", "rolled back");
        awaitBoth("orders", 2);

        try (var clients = new ProtocolTestClients(source)) {
            var handle = source.receive(1).get(0).handle();
            now(source.broker().leases(source.orders()).release(List.of(handle), LATER));
            try (var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED)) {
                assertThat(session.createConsumer(session.createQueue("orders")).receive(10_000))
                        .isNotNull();
                session.rollback();
            }
            await().until(() -> source.counts("orders").delayed() == 2);
            awaitBoth("orders", 2);

            clock.advance(LATER);
            var redelivered = clients.receiveJms(Protocol.CORE, "orders", TextMessage.class);
            assertThat(Collections.list((Enumeration<?>) redelivered.getPropertyNames()))
                    .noneMatch(name -> name.toString().matches("(?i).*(mirror|amq-mr).*"));
            awaitBoth("orders", 1);
            source.take("orders", 1);
            awaitBoth("orders", 0);
        }
    }

    @Test
    void purgeRemovesDelayedMessagesFromTheTarget() throws Exception {
        start("");
        source.sendTo("orders", "soon", SOON);
        source.sendTo("orders", "later", LATER);
        try (var connection = source.core();
                var session = connection.createSession()) {
            var producer = session.createProducer(session.createTopic("news"));
            producer.setDeliveryDelay(LATER.toMillis());
            producer.send(session.createTextMessage("for both subscribers"));
        }
        awaitBoth("orders", 2);
        awaitBoth("first", 1);

        target.restart(() -> unchecked(() -> {
            now(source.broker().clear(source.orders()));
            return source.gate("first").deleteAllReferences();
        }));

        awaitBoth("orders", 0);
        awaitBoth("first", 0);
        awaitBoth("second", 1);
    }

    @Test
    void delayedMessageCanBeConsumedAtEitherEndOfADualMirror() throws Exception {
        start("");
        target.restart(xml -> mirrorTo(source).apply(withQueues("").apply(xml)));
        source.sendTo("orders", "later", LATER);
        awaitBoth("orders", 1);

        clock.advance(LATER);
        await().until(() -> source.counts("orders").delayed() == 0);
        assertThat(target.take("orders", 1)).containsExactly("later");

        awaitBoth("orders", 0);
    }

    @Test
    void messageThatWasDelayedBeforeTheMirrorExistedIsMirroredWhenItIsDue() throws Exception {
        target = engine("target", withQueues(""));
        source = engine("source", withQueues(""));
        source.sendTo("orders", "later", LATER);
        source.restart(xml -> mirrorTo(target).apply(withQueues("").apply(xml)));

        clock.advance(LATER);

        awaitBoth("orders", 1);
        source.take("orders", 1);
        awaitBoth("orders", 0);
    }

    @Test
    void relativeDelayFromArtemisDoesNotStartAgain() throws Exception {
        target = engine("target", withQueues(""));
        var port = FreePort.next();
        var mirror = new AMQPBrokerConnectConfiguration("mirror", "tcp://127.0.0.1:" + target.port())
                .setUser(CREDENTIAL.secretId())
                .setPassword(CREDENTIAL.secretKey());
        mirror.addElement(new AMQPMirrorBrokerConnectionElement());
        var configuration = new ConfigurationImpl()
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false)
                .addAcceptorConfiguration("amqp", "tcp://127.0.0.1:" + port + "?protocols=AMQP")
                .addQueueConfiguration(QueueConfiguration.of("orders").setRoutingType(RoutingType.ANYCAST))
                .addAMQPConnection(mirror);
        configuration.setBrokerInstance(home.resolve("artemis").toFile());
        var artemis = ActiveMQServers.newActiveMQServer(configuration, false);
        artemis.start();
        try (var amqp = new AmqpClient(port)) {
            amqp.send(
                    "orders",
                    Message.create("later").durable(true).annotation("x-opt-delivery-delay", LATER.toMillis()));
            await().until(() -> target.counts("orders").delayed() == 1);

            clock.advance(Duration.between(clock.instant(), Instant.now()).plus(LATER));

            assertThat(target.receive(1, Duration.ofSeconds(10))).hasSize(1);
        } finally {
            artemis.stop();
        }
    }

    @Test
    void halfMessageIsMirroredAtItsCommitAndNotAgainByAReplay() throws Exception {
        start("");
        var attributes =
                AttributeChanges.none().with(QueueAttribute.TRANSACTION, 1).with(QueueAttribute.REWIND, 3600);
        var queue = source.create("payments", attributes.applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
        var halves = source.broker().halfMessages(queue);
        var half = now(halves.prepare(List.of(new NewMessage("paid", Duration.ZERO)), "", LATER))
                .get(0);
        awaitBoth("payments", 0);

        now(halves.confirm(half, "", true));
        awaitBoth("payments", 1);
        source.take("payments", 1);
        awaitBoth("payments", 0);
        now(source.broker().rewind(queue, clock.instant()));
        source.send("behind the replay");
        awaitBoth("orders", 1);

        assertThat(source.take("payments", 1)).containsExactly("paid");
        assertThat(target.counts("payments").active()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 200_000})
    void deadLetterKeepsItsSourceAndHistoryAtTheTarget(int length) throws Exception {
        start("<max-delivery-attempts>1</max-delivery-attempts>");
        source.send("x".repeat(length));
        try (var clients = new ProtocolTestClients(source);
                var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED)) {
            assertThat(session.createConsumer(session.createQueue("orders")).receive(10_000))
                    .isNotNull();
            session.rollback();
        }
        awaitBoth("DLQ", 1);
        target.restart();

        var original = await().until(() -> source.gate("DLQ").peekFirstMessage(), Objects::nonNull)
                .getMessage();
        var mirrored = await().until(() -> target.gate("DLQ").peekFirstMessage(), Objects::nonNull)
                .getMessage();
        assertThat(MessageMapper.deadLetter(mirrored)).isPresent().isEqualTo(MessageMapper.deadLetter(original));
        assertThat(DeadLetterHistory.of(mirrored)).isEqualTo(DeadLetterHistory.of(original));
    }

    @Test
    void pushQueueIsMirroredWithoutItsSubscription() throws Exception {
        start("");
        var topics = new TestTopics(source);
        topics.create("events");
        var queue = "quorummq.push." + topics.subscribeHttp("events", "hook").id();

        topics.publish("events", "pushed");

        awaitBoth(queue, 1);
        target.restart();
        assertThat(target.gate(queue)).isNull();
    }

    private void start(String settings) throws Exception {
        target = engine("target", withQueues(settings));
        source = engine(
                "source", xml -> mirrorTo(target).apply(withQueues(settings).apply(xml)));
    }

    private TestEngine engine(String name, UnaryOperator<String> edit) throws Exception {
        return TestEngine.withBrokerXml(Files.createDirectory(home.resolve(name)), clock, edit);
    }

    private static UnaryOperator<String> withQueues(String settings) {
        return xml -> xml.replace("<addresses>", QUEUES).replace("</address-setting>", settings + "</address-setting>");
    }

    private static UnaryOperator<String> mirrorTo(TestEngine other) {
        return xml ->
                xml.replace("<addresses>", """
                <broker-connections>
                  <amqp-connection uri="tcp://127.0.0.1:%d" name="other" user="%s" password="%s" retry-interval="100">
                    <mirror/>
                  </amqp-connection>
                </broker-connections>
                <addresses>""".formatted(other.port(), CREDENTIAL.secretId(), CREDENTIAL.secretKey()));
    }

    /** Waits until the source has nothing left to mirror, and the queue has this many messages at both ends. */
    private void awaitBoth(String queue, long count) {
        await().untilAsserted(() -> {
            assertThat(source.gate(queue).getMessageCount()).as("source").isEqualTo(count);
            assertThat(source.gate("$ACTIVEMQ_ARTEMIS_MIRROR_other").getMessageCount())
                    .as("left to mirror")
                    .isZero();
            assertThat(target.gate(queue).getMessageCount()).as("target").isEqualTo(count);
        });
    }

    private static void unchecked(Callable<?> step) {
        try {
            step.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
