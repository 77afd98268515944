/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what clients of each protocol see while the memory alarm is raised. */
@Timeout(120)
final class MemoryAlarmRuleTest {
    private static final String SETTING = "memory-alarm-percent";

    private static TestEngine engine;
    private static int queues;

    private ProtocolTestClients clients;
    private String queue;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.with(home, "", EngineSettings.of(Map.of("memory-alarm-throttle-seconds", "3600")));
        engine.restart(RawProducer::withProtocols);
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @BeforeEach
    void connect() throws JMSException {
        queue = "queue" + queues++;
        engine.create(queue, QueueAttributes.DEFAULT);
        clients = new ProtocolTestClients(engine);
    }

    @AfterEach
    void disconnect() throws JMSException {
        clear();
        clients.close();
    }

    @ParameterizedTest
    @EnumSource
    void producersAreRejectedDuringAlarmWhileConsumersKeepWorking(Protocol protocol) throws Exception {
        clients.send(protocol, queue, "before");
        reject();

        assertThatThrownBy(() -> clients.send(protocol, queue, "rejected"))
                .hasMessageContainingAll("memory alarm", SETTING);
        assertThat(clients.receive(protocol, queue)).isEqualTo("before");
        awaitMessages(0);

        clear();
        clients.send(protocol, queue, "after");
        assertThat(clients.receive(protocol, queue)).isEqualTo("after");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void largeMessagesAreRejected(Protocol protocol) throws Exception {
        reject();

        assertThatThrownBy(() -> clients.send(protocol, queue, "x".repeat(300_000)))
                .hasMessageContaining(SETTING);

        await().until(() -> engine.largeBodies().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void rejectedSendDoesNotUndoAcknowledgementsOfItsSession(Protocol protocol) throws Exception {
        clients.send(protocol, queue, "before");
        var session = clients.session(protocol, Session.CLIENT_ACKNOWLEDGE);
        var received = session.createConsumer(session.createQueue(queue)).receive(30_000);
        reject();

        assertThatThrownBy(() ->
                        session.createProducer(session.createQueue(queue)).send(session.createTextMessage("rejected")))
                .hasMessageContaining(SETTING);
        received.acknowledge();

        awaitMessages(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void transactionCommitsUnlessOneOfItsSendsWasRejected(Protocol protocol) throws Exception {
        var session = clients.session(protocol, Session.SESSION_TRANSACTED);
        var producer = session.createProducer(session.createQueue(queue));
        producer.send(session.createTextMessage("before"));
        // This round trip ensures that the broker has processed the send.
        session.createBrowser(session.createQueue(queue)).getEnumeration().hasMoreElements();
        reject();

        session.commit();
        assertThatThrownBy(() -> {
                    producer.send(session.createTextMessage("rejected"));
                    session.commit();
                })
                .hasStackTraceContaining(SETTING);

        awaitMessages(1);
    }

    @Test
    void newQueuesAreRejectedAndExistingOnesCanBeDeleted() throws Exception {
        throttle();

        assertThatThrownBy(() -> engine.create("new", QueueAttributes.DEFAULT))
                .hasMessageContainingAll("server internal error", SETTING);
        for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
            assertThatThrownBy(() -> clients.session(protocol).createTemporaryQueue())
                    .hasStackTraceContaining(SETTING);
        }
        engine.server().destroyQueue(SimpleString.of(queue));

        assertThat(engine.gate(queue)).isNull();
    }

    @Test
    void unconfirmedSendsAreNotLost() throws Exception {
        var presettled = new JmsConnectionFactory(
                "amqp://127.0.0.1:" + engine.port() + "?jms.presettlePolicy.presettleProducers=true");
        try (var amqp = presettled.createConnection(
                        TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
                var mqtt = RawProducer.mqtt(engine, "at-most-once")) {
            reject();

            for (var session : new Session[] {clients.session(Protocol.CORE), amqp.createSession()}) {
                var producer = session.createProducer(session.createQueue(queue));
                producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
                producer.send(session.createTextMessage("unconfirmed"));
            }
            mqtt.write(RawProducer.mqttPublish(queue, 0, "unconfirmed"));

            awaitMessages(3);
        }
    }

    @Test
    void unconfirmedSendIsNotLostIfTheBrokerMakesItLarge() throws Exception {
        queue = "without-size-limit";
        engine.server().createQueue(QueueConfiguration.of(queue).setRoutingType(RoutingType.ANYCAST));
        try (var factory = new ActiveMQConnectionFactory(
                        "tcp://127.0.0.1:" + engine.port() + "?minLargeMessageSize=9999999");
                var context =
                        factory.createContext(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            reject();

            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .send(context.createQueue(queue), new byte[600_000]);

            awaitMessages(1);
            assertThat(engine.gate(queue).peekFirstMessage().getMessage().isLargeMessage())
                    .isTrue();
        }
        engine.gate(queue).deleteAllReferences();
    }

    @Test
    void stompAndMqttProducersAreRejected() throws Exception {
        try (var stomp = RawProducer.stomp(engine);
                var mqtt = RawProducer.mqtt(engine, "at-least-once")) {
            reject();

            stomp.write(RawProducer.stompSend(queue, "rejected"));
            mqtt.write(RawProducer.mqttPublish(queue, 1, "rejected"));

            assertThat(stomp.readStompFrame()).startsWith("ERROR").contains(SETTING);
            assertThat(mqtt.read(4))
                    .as("the connection is closed without a PUBACK")
                    .isEmpty();
            awaitMessages(0);
        }
    }

    @Test
    void stompConnectionWithConsumerStaysOpen() throws Exception {
        try (var stomp = RawProducer.stomp(engine)) {
            stomp.write("SUBSCRIBE\ndestination:" + queue + "\nid:1\nreceipt:1\n\n\0");
            assertThat(stomp.readStompFrame()).startsWith("RECEIPT");
            reject();

            stomp.write(RawProducer.stompSend(queue, "throttled"));

            assertThat(stomp.readStompFrame() + stomp.readStompFrame()).contains("RECEIPT", "MESSAGE", "throttled");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void throttledProducersAreSlowedDown(Protocol protocol) throws Exception {
        var session = clients.session(protocol);
        var producer = session.createProducer(session.createQueue(queue));
        throttle();

        var start = System.nanoTime();
        for (var i = 0; i < 6; i++) {
            producer.send(session.createTextMessage("throttled"));
        }

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(400));
        awaitMessages(6);
    }

    @Test
    void throttledCmqCallersGetTheThrottlingError() {
        throttle();

        engine.sendTo(queue, "accepted", Duration.ZERO);

        assertThatThrownBy(() -> {
                    for (var i = 0; i < 2000; i++) {
                        var unused = engine.broker()
                                .send(engine.find(queue), List.of(new NewMessage("x".repeat(10_000), Duration.ZERO)));
                    }
                })
                .isInstanceOf(CmqException.class)
                .hasMessageContainingAll("qps throttling", SETTING);
    }

    @Test
    void putIntoLastValueQueueIsRejected() throws Exception {
        var prices = engine.server()
                .createQueue(QueueConfiguration.of("prices")
                        .setRoutingType(RoutingType.ANYCAST)
                        .setLastValueKey("symbol"));
        reject();

        assertThatThrownBy(() -> TestEngine.now(
                        engine.broker().management("").put("prices", new NewMessage("7", Duration.ZERO))))
                .hasStackTraceContaining(SETTING);
        assertThat(prices.getMessageCount()).isZero();
    }

    private void awaitMessages(long count) {
        await().atMost(Duration.ofSeconds(30)).until(() -> engine.gate(queue).getMessageCount() == count);
    }

    private static void throttle() {
        engine.alarm().measured(engine.alarm().raiseBytes());
        assertThat(engine.alarm().state()).isEqualTo(MemoryAlarm.State.THROTTLING);
    }

    private static void reject() {
        engine.alarm().measured(engine.alarm().heapBytes());
    }

    private static void clear() {
        engine.alarm().measured(0);
    }
}
