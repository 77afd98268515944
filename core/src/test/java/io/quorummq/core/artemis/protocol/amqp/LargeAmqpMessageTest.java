/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.FileReads;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AmqpInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.OutputStreamOptions;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.StreamSender;
import org.apache.qpid.protonj2.client.StreamSenderMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the frames of a large AMQP message are stored and delivered. */
final class LargeAmqpMessageTest {
    private static final byte[] BODY = "0123456789".repeat(100_000).getBytes(UTF_8);

    @TempDir
    Path home;

    private TestEngine engine;
    private AmqpClient client;
    private Connection connection;

    @BeforeEach
    void connect() throws Exception {
        engine = TestEngine.inMemory(home);
        var usual = QueueAttributes.DEFAULT;
        engine.create(new QueueAttributes(
                1000,
                Duration.ZERO,
                Duration.ofSeconds(30),
                1 << 20,
                Duration.ofHours(1),
                Duration.ZERO,
                usual.deadLetterPolicy(),
                false,
                Map.of()));
        client = new AmqpClient(engine);
        connection = client.connection();
    }

    @AfterEach
    void disconnect() throws Exception {
        client.close();
        engine.close();
    }

    @Test
    void bodyIsReadOnlyForDelivery() throws Exception {
        var sender = connection.openSender("orders");
        var receiver = connection.openReceiver("orders", new ReceiverOptions().creditWindow(0));

        var whileSending = FileReads.count(home, ".msg", () -> {
            var tracker = sender.send(Message.create(BODY).durable(true));
            assertThat(tracker.awaitAccepted(30, SECONDS).remoteSettled()).isTrue();
        });
        var whileDelivering = FileReads.count(
                home,
                ".msg",
                () -> assertThat(receiver.addCredit(1)
                                .receive(30, SECONDS)
                                .<byte[]>message()
                                .body())
                        .isEqualTo(BODY));

        assertThat(whileSending).isZero();
        assertThat(whileDelivering).isPositive();
    }

    @Test
    void abortedMessageLeavesNoFileAndLinkStaysUsable() throws Exception {
        var sender = connection.openStreamSender("orders");

        beginMessage(sender).abort();

        await().untilAsserted(() -> assertThat(engine.largeBodies()).isEmpty());
        sender.send(Message.create("next")).awaitAccepted(30, SECONDS);
        assertThat(engine.take("orders", 1)).containsExactly("next");
    }

    @Test
    void closedConnectionLeavesNoFile() throws Exception {
        beginMessage(connection.openStreamSender("orders"));

        connection.close();

        await().untilAsserted(() -> assertThat(engine.largeBodies()).isEmpty());
    }

    @Test
    void messageWithAMalformedRoutingTypeIsRejectedAndLeavesNoFile() throws Exception {
        var outcome = client.send("orders", Message.create(BODY).durable(true).annotation("x-opt-routing-type", "x"));

        assertThat(outcome.isAccepted()).isFalse();
        await().untilAsserted(() -> assertThat(engine.largeBodies()).isEmpty());
    }

    @Test
    void messageThatIsUndeliverableHereDoesNotReturnToItsConsumer() throws Exception {
        client.send("orders", Message.create(BODY));
        var receiver = connection.openReceiver("orders", new ReceiverOptions().autoAccept(false));

        receiver.receive(30, SECONDS).modified(true, true);
        client.send("orders", Message.create("next").subject("next"));

        assertThat(receiver.receive(30, SECONDS).message().subject()).isEqualTo("next");
    }

    @Test
    void expiredMessageLosesItsTimeToLiveAndKeepsAChangedPriority() throws Exception {
        addExpiryQueue(engine, "brief");
        client.send("brief", Message.create(BODY).timeToLive(600_000));
        engine.gate("brief").changeReferencesPriority(null, (byte) 8);

        engine.gate("brief").expireReferences((Filter) null);

        await().until(() -> engine.gate("expired").peekFirstMessage() != null);
        var stored = engine.gate("expired").peekFirstMessage().getMessage();
        try (var core = engine.core()) {
            var session = core.createSession();
            // Artemis' own conversion, which its core links use, reads the header from the file.
            var overLinks = stored.toCore().getExpiration();
            var received =
                    session.createConsumer(session.createQueue("expired")).receive(30_000);
            assertThat(List.<Number>of(overLinks, received.getJMSExpiration(), received.getJMSPriority()))
                    .containsExactly(0L, 0L, 8);
        }
    }

    @Test
    void federatedMessageKeepsAnAddedPropertyWhenItExpires(@TempDir Path nearHome) throws Exception {
        var link = """
                <broker-connections>
                  <amqp-connection uri="tcp://127.0.0.1:%d" name="far" user="%s" password="%s">
                    <federation>
                      <local-queue-policy name="all"><include address-match="#" queue-match="orders"/></local-queue-policy>
                    </federation>
                  </amqp-connection>
                </broker-connections>
                <addresses>
                  <address name="orders"><anycast><queue name="orders"/></anycast></address>
                """.formatted(engine.port(), TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        try (var near = TestEngine.withBrokerXml(nearHome, xml -> xml.replace("<addresses>", link));
                var nearClient = new AmqpClient(near)) {
            addExpiryQueue(near, "orders");
            near.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
                @Override
                public void beforeSend(
                        ServerSession session,
                        Transaction tx,
                        org.apache.activemq.artemis.api.core.Message message,
                        boolean direct,
                        boolean noAutoCreate) {
                    message.putStringProperty("added", "here").reencode();
                }
            });
            nearClient.connection().openReceiver("orders", new ReceiverOptions().creditWindow(0));
            client.send("orders", Message.create(BODY).priority((byte) 7).property("own", "there"));

            await().until(() -> near.gate("orders").expireReferences((Filter) null) == 1);

            var expired = nearClient
                    .connection()
                    .openReceiver("expired")
                    .receive(30, SECONDS)
                    .<byte[]>message();
            assertThat(expired.property("added")).isEqualTo("here");
            assertThat(expired.property("own")).isEqualTo("there");
            assertThat(expired.priority()).isEqualTo((byte) 7);
            assertThat(expired.durable()).isTrue();
            assertThat(expired.body()).isEqualTo(BODY);
            await().untilAsserted(() -> assertThat(near.largeBodies()).isEmpty());
            await().untilAsserted(() -> assertThat(engine.largeBodies()).isEmpty());
        }
    }

    private static void addExpiryQueue(TestEngine engine, String address) {
        engine.create("expired", QueueAttributes.DEFAULT);
        engine.server()
                .getAddressSettingsRepository()
                .addMatch(address, new AddressSettings().setExpiryAddress(SimpleString.of("expired")));
    }

    @Test
    void anotherBrokerGetsAStoredMessageAsDurable() throws Exception {
        client.send("orders", Message.create(BODY));
        var options = new ConnectionOptions()
                .user(TestEngine.CREDENTIAL.secretId())
                .password(TestEngine.CREDENTIAL.secretKey())
                .properties(connection.properties());

        try (var broker = connection.client().connect("127.0.0.1", engine.port(), options)) {
            assertThat(broker.openReceiver("orders")
                            .receive(30, SECONDS)
                            .message()
                            .durable())
                    .isTrue();
        }
    }

    @Test
    void outgoingInterceptorSeesTheProducersConnectionOnNonDurableMessages() throws Exception {
        var ids = new CopyOnWriteArrayList<String>();
        // Artemis finds the protocol of an interceptor by its generic type, which a lambda lacks.
        engine.server().getRemotingService().addOutgoingInterceptor(new AmqpInterceptor() {
            @Override
            public boolean intercept(AMQPMessage message, RemotingConnection consumer) {
                return ids.add(message.getConnectionID());
            }
        });
        var receiver = connection.openReceiver("orders");

        for (var body : List.of(new byte[1], BODY)) {
            client.send("orders", Message.create(body));
            assertThat(receiver.receive(30, SECONDS).message().durable()).isFalse();
        }

        assertThat(ids).hasSize(2).doesNotContainNull();
    }

    private StreamSenderMessage beginMessage(StreamSender sender) throws Exception {
        var message = sender.beginMessage();
        message.durable(true);
        var body = message.body(new OutputStreamOptions().bodyLength(2 * BODY.length));
        body.write(BODY);
        body.flush();
        await().untilAsserted(() -> assertThat(engine.largeBodies()).hasSize(1));
        return message;
    }
}
