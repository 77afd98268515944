/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.activemq.artemis.api.core.Message.HDR_BRIDGE_DUPLICATE_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.client.SendAcknowledgementHandler;
import org.apache.activemq.artemis.core.paging.impl.PagingManagerImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a rejected send leaves a dead letter or ends its connection, if its producer cannot be told. */
final class RejectedSendsTest {
    private static final String CORE = "tcp://127.0.0.1:%d";
    private static final String WINDOWED = CORE + "?confirmationWindowSize=1048576";
    private static final String PRESETTLED = "amqp://127.0.0.1:%d?jms.presettlePolicy.presettleProducers=true";
    private static final String OVERSIZED = "x".repeat(2000);
    private static final String SETTINGS = """
            <address-setting match="missing"><auto-create-queues>false</auto-create-queues>
            <auto-create-addresses>false</auto-create-addresses></address-setting>
            <address-setting match="full"><max-size-messages>1</max-size-messages>
            <address-full-policy>FAIL</address-full-policy></address-setting>
            </address-settings>""";

    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.withBrokerXml(
                home, xml -> xml.replace("CORE,AMQP", "CORE,AMQP,STOMP,MQTT").replace("</address-settings>", SETTINGS));
        engine.create(
                "small",
                AttributeChanges.none()
                        .with(QueueAttribute.MAX_MESSAGE_BYTES, 1024)
                        .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
    }

    @AfterEach
    void leavesNothingBehind() {
        await().until(() -> engine.gate("DLQ").getMessageCount() == 0
                && engine.largeBodies().isEmpty());
        assertThat(engine.gate("small").getMessageCount()).isZero();
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, WINDOWED, PRESETTLED})
    void nonPersistentMessageBecomesADeadLetter(String url) throws Exception {
        try (var connection = connect(url, CREDENTIAL)) {
            for (var body : List.of(OVERSIZED, "y".repeat(400_000))) {
                sendUnconfirmed(connection, "small", body);

                assertDeadLetter(body, "small", "maximum message size");
            }
        }
    }

    @Test
    void asynchronousSendWithoutAWindowBecomesADeadLetter() throws Exception {
        assertThat(sendAsynchronously(CORE)).succeedsWithin(20, TimeUnit.SECONDS);

        assertDeadLetter(OVERSIZED, "small", "maximum message size");
    }

    @Test
    void listenerGetsTheErrorBesideTheDeadLetter() throws Exception {
        assertThat(sendAsynchronously(WINDOWED)).isCompletedExceptionally();

        assertDeadLetter(OVERSIZED, "small", "maximum message size");
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 400_000})
    void persistentMessageThatDoesNotBlockBecomesADeadLetter(int bytes) throws Exception {
        try (var connection = connect(WINDOWED + "&blockOnDurableSend=false", CREDENTIAL)) {
            var session = connection.createSession();
            session.createProducer(session.createQueue("small")).send(session.createTextMessage("x".repeat(bytes)));

            assertDeadLetter("x".repeat(bytes), "small", "maximum message size");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, WINDOWED})
    void blockingLargeSendGetsOnlyTheErrorAfterAnUnconfirmedOne(String url) throws Exception {
        var body = "y".repeat(400_000);
        try (var connection = connect(url, CREDENTIAL)) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("small"));
            producer.send(session.createTextMessage(body), DeliveryMode.NON_PERSISTENT, Message.DEFAULT_PRIORITY, 0);

            assertThatThrownBy(() -> producer.send(session.createTextMessage(body + "z")))
                    .hasMessageContaining("maximum message size");

            assertDeadLetter(body, "small", "maximum message size");
        }
    }

    @Test
    void eachForwardedCopyOfAMessageBecomesADeadLetter() throws Exception {
        try (var connection = connect(WINDOWED, CREDENTIAL)) {
            connection.start();
            var session = connection.createSession();
            var producer = session.createProducer(null);
            producer.send(session.createQueue("orders"), session.createTextMessage(OVERSIZED));
            var received = session.createConsumer(session.createQueue("orders")).receive(20_000);
            producer.setDisableMessageTimestamp(true);
            producer.setDisableMessageID(true);

            for (var recipient : List.of("first", "second")) {
                received.clearProperties();
                received.setStringProperty("recipient", recipient);
                producer.send(session.createQueue("small"), received, DeliveryMode.NON_PERSISTENT, 4, 0);

                assertDeadLetter(OVERSIZED, "small", "maximum message size");
            }
        }
    }

    @Test
    void bridgedMessageGetsOnlyTheError() throws Exception {
        try (var locator = ActiveMQClient.createServerLocator(WINDOWED.formatted(engine.port()));
                var factory = locator.createSessionFactory();
                var session = factory.createSession(
                        CREDENTIAL.secretId(), CREDENTIAL.secretKey(), false, true, true, false, 1)) {
            var message = session.createMessage(false);
            message.putExtraBytesProperty(HDR_BRIDGE_DUPLICATE_ID, new byte[24]);
            var failure = new CompletableFuture<Exception>();

            session.createProducer("missing").send(message, new SendAcknowledgementHandler() {
                @Override
                public void sendAcknowledged(org.apache.activemq.artemis.api.core.Message sent) {}

                @Override
                public void sendFailed(org.apache.activemq.artemis.api.core.Message sent, Exception error) {
                    failure.complete(error);
                }
            });

            assertThat(failure.get(20, TimeUnit.SECONDS)).hasMessageContaining("missing");
        }
    }

    @Test
    void memoryAlarmEndsTheConnectionInsteadOfStoringADeadLetter() throws Exception {
        try (var connection = connect(PRESETTLED, CREDENTIAL)) {
            var failure = failureOf(connection);
            var session = connection.createSession();
            var producer = session.createProducer(null);
            engine.alarm().measured(engine.alarm().raiseBytes());

            producer.send(session.createQueue("missing"), session.createTextMessage("lost"));

            assertThat(failure).succeedsWithin(20, TimeUnit.SECONDS);
        } finally {
            engine.alarm().measured(0);
        }
    }

    @Test
    void deadLettersCountAgainstTheRateOfTheTenant(@TempDir Path home) throws Exception {
        try (var limited = TestEngine.withBrokerXml(home, xml -> xml.replace("</address-settings>", SETTINGS))) {
            TestEngine.now(limited.broker()
                    .tenants()
                    .orElseThrow()
                    .change(TenantName.DEFAULT, known -> known.with(Map.of(Quota.BYTES, 1024L))));
            var factory = new JmsConnectionFactory(PRESETTLED.formatted(limited.port()));
            try (var connection = factory.createConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey())) {
                var session = connection.createSession();
                var tenant = limited.gate("DLQ").rules().tenant();

                session.createProducer(null)
                        .send(session.createQueue("missing"), session.createTextMessage("x".repeat(50_000)));

                await().until(() -> tenant.rate().nanosUntilFree() > 0);
            }
        }
    }

    @Test
    void fullDiskEndsTheConnection(@TempDir Path home) throws Exception {
        try (var full = TestEngine.inMemory(home);
                var connection = full.core()) {
            var failure = failureOf(connection);
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("orders"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            producer.send(session.createTextMessage("obtains credit"));
            var setDiskFull = PagingManagerImpl.class.getDeclaredMethod("setDiskFull", boolean.class);
            setDiskFull.setAccessible(true);

            await().ignoreExceptions().until(() -> {
                if (!failure.isDone()) {
                    setDiskFull.invoke(full.server().getPagingManager(), true);
                    producer.send(session.createTextMessage("more"));
                }
                return failure.isDone();
            });

            assertThat(full.gate("DLQ").getMessageCount()).isZero();
        }
    }

    @Test
    void producerThatIsToldLeavesNoDeadLetter() throws Exception {
        for (var url : List.of(CORE + "?blockOnNonDurableSend=true", WINDOWED + "&blockOnNonDurableSend=true")) {
            try (var connection = connect(url, CREDENTIAL)) {
                assertThatThrownBy(() -> sendUnconfirmed(connection, "small", OVERSIZED))
                        .hasMessageContaining("maximum message size");
            }
        }
    }

    @Test
    void presettledMessageForAMissingQueueBecomesADeadLetter() throws Exception {
        try (var connection = connect(PRESETTLED, CREDENTIAL)) {
            var session = connection.createSession();
            session.createProducer(null).send(session.createQueue("missing"), session.createTextMessage("lost"));

            assertDeadLetter("lost", "missing", "does not exist");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 1", "false, 2", "true, 0"})
    void mqttMessageBecomesADeadLetter(boolean isVersion5, int qos) throws Exception {
        try (var client = new RawMqttClient(engine, RawMqttClient.clean(isVersion5 ? MQTT_5 : MQTT_3_1_1, "sensor"))) {
            client.send(RawMqttClient.message("small", qos, OVERSIZED).build());

            assertThat(engine.take("DLQ", 1)).containsExactly(OVERSIZED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 200_000})
    void stompMessageBecomesADeadLetterUnlessItAsksForAReceipt(int bytes) throws Exception {
        var body = "x".repeat(bytes);
        for (var receipt : List.of("receipt:1\n", "")) {
            try (var socket = new Socket("127.0.0.1", engine.port())) {
                socket.setSoTimeout(20_000);
                var frames =
                        "CONNECT\naccept-version:1.2\nhost:mq\nlogin:%s\npasscode:%s\n\n\0SEND\ndestination:small\n%s\n%s\0"
                                .formatted(CREDENTIAL.secretId(), CREDENTIAL.secretKey(), receipt, receipt + body);
                socket.getOutputStream().write(frames.getBytes(UTF_8));

                assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                        .contains("ERROR", "maximum message size")
                        .doesNotContain("CoreMessage[");
            }
        }

        assertDeadLetter(body, "small", "maximum message size");
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, WINDOWED, PRESETTLED})
    void fullAddressEndsTheConnection(String url) throws Exception {
        try (var connection = connect(url, CREDENTIAL)) {
            var failure = failureOf(connection);
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("full"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);

            await().ignoreExceptions().until(() -> {
                if (!failure.isDone()) {
                    producer.send(session.createTextMessage("more"));
                }
                return failure.isDone();
            });
        }
        engine.gate("full").deleteAllReferences();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2000})
    void missingPermissionEndsTheConnectionAndStoresNothing(int bytes) throws Exception {
        var reader = new Credential("AKIDreader", "keyOfTheTestUser").withRoles(List.of("quorummq-consume:small"));
        engine.credentials().put(reader.secretId(), reader);
        try (var connection = connect(CORE, reader)) {
            var failure = failureOf(connection);

            sendUnconfirmed(connection, "small", "x".repeat(bytes));

            assertThat(failure).succeedsWithin(20, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {WINDOWED, WINDOWED + "&reconnectAttempts=-1&retryInterval=50"})
    void listenerGetsAnErrorWhenTheConnectionEnds(String url) throws Exception {
        var reader = new Credential("AKIDreader", "keyOfTheTestUser").withRoles(List.of("quorummq-consume:small"));
        engine.credentials().put(reader.secretId(), reader);

        assertThat(sendAsynchronously(url, reader)).isCompletedExceptionally();
    }

    private static CompletableFuture<JMSException> failureOf(Connection connection) throws JMSException {
        var failure = new CompletableFuture<JMSException>();
        connection.setExceptionListener(failure::complete);
        return failure;
    }

    private static Connection connect(String url, Credential login) throws JMSException {
        var own = url.formatted(engine.port());
        ConnectionFactory factory =
                url.startsWith("amqp") ? new JmsConnectionFactory(own) : new ActiveMQConnectionFactory(own);
        return factory.createConnection(login.secretId(), login.secretKey());
    }

    private static void sendUnconfirmed(Connection connection, String queue, String body) throws JMSException {
        var session = connection.createSession();
        session.createProducer(session.createQueue(queue))
                .send(session.createTextMessage(body), DeliveryMode.NON_PERSISTENT, Message.DEFAULT_PRIORITY, 0);
    }

    private static CompletableFuture<Message> sendAsynchronously(String url) throws JMSException {
        return sendAsynchronously(url, CREDENTIAL);
    }

    private static CompletableFuture<Message> sendAsynchronously(String url, Credential login) throws JMSException {
        var done = new CompletableFuture<Message>();
        try (var connection = connect(url, login)) {
            var session = connection.createSession();
            session.createProducer(session.createQueue("small"))
                    .send(session.createTextMessage(OVERSIZED), new CompletionListener() {
                        @Override
                        public void onCompletion(Message sent) {
                            done.complete(sent);
                        }

                        @Override
                        public void onException(Message sent, Exception error) {
                            done.completeExceptionally(error);
                        }
                    });
            await().until(done::isDone);
        }
        return done;
    }

    private static void assertDeadLetter(String body, String queue, String cause) throws JMSException {
        try (var clients = new ProtocolTestClients(engine)) {
            var letter = clients.receiveJms(Protocol.CORE, "DLQ", TextMessage.class);
            assertThat(letter.getText().equals(body)).isTrue();
            assertThat(letter.getStringProperty("_AMQ_DEAD_LETTER_REASON"))
                    .startsWith("undeliverable to " + queue)
                    .contains(cause);
        }
    }
}
