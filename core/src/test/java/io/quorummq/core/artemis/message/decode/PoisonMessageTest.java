/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static io.quorummq.core.artemis.engine.NestedAmqp.ANNOTATIONS;
import static io.quorummq.core.artemis.engine.NestedAmqp.FOOTER;
import static io.quorummq.core.artemis.engine.NestedAmqp.PROPERTIES;
import static io.quorummq.core.artemis.engine.NestedAmqp.VALUE;
import static io.quorummq.core.artemis.engine.NestedAmqp.hex;
import static io.quorummq.core.artemis.engine.NestedAmqp.join;
import static io.quorummq.core.artemis.engine.NestedAmqp.mapSection;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.NestedAmqp;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.ReceivedMessageReader;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.visibility.Lease;
import jakarta.jms.Connection;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.apache.qpid.protonj2.client.StreamSender;
import org.apache.qpid.protonj2.client.exceptions.ClientIOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a message, frame or selector that is unsafe to decode harms neither the node nor other messages. */
public final class PoisonMessageTest {
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final byte[] DURABLE = hex("005370c0020141");
    private static final byte[] TEXT = hex(VALUE + "a1026f6b");

    private static TestEngine engine;

    @BeforeAll
    static void open(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    /**
     * Returns unsafe encoded values. Some are big enough to become large messages, whose bodies are stored in files.
     */
    private static List<byte[]> unsafeValues() {
        var values = new ArrayList<byte[]>();
        for (var nesting : NestedAmqp.values()) {
            values.add(nesting.of(9_000));
            values.add(nesting.of(60_000));
        }
        values.add(NestedAmqp.hugeArrays());
        return values;
    }

    private static List<byte[]> unsafeBodies() {
        return unsafeValues().stream()
                .map(value -> join(DURABLE, hex(VALUE), value))
                .toList();
    }

    @Test
    void cmqCallersReceiveUnsafeBodyAsBase64() throws Exception {
        var bodies = unsafeBodies();
        sendAccepted("cmq", bodies);
        engine.sendTo("cmq", "next", Duration.ZERO);

        var received = engine.take("cmq", bodies.size() + 1);

        assertThat(received.subList(0, bodies.size()))
                .map(Base64.getDecoder()::decode)
                .containsExactlyElementsOf(bodies);
        assertThat(received).endsWith("next");
    }

    @Test
    void bodyAtDepthLimitIsStillRenderedAsJson() throws Exception {
        engine.create("json", QueueAttributes.DEFAULT);
        sendAccepted(
                "json",
                List.of(join(hex(VALUE), NestedAmqp.LISTS.of(1_000)), join(hex(VALUE), NestedAmqp.LISTS.of(1_001))));

        var received = new ArrayList<Delivery>();
        await().atMost(WAIT).until(() -> received.addAll(engine.receiveFrom("json", 2, WAIT)) && received.size() == 2);

        assertThat(received.get(0).body()).isEqualTo("[".repeat(1_000) + "null" + "]".repeat(1_000));
        assertThat(received.get(1).isBase64()).isTrue();
    }

    @Test
    void amqpConsumersReceiveUnsafeBodyUnchangedAfterRestart() throws Exception {
        var bodies = unsafeBodies();
        sendAccepted("amqp", bodies);
        engine.restart();

        try (var client = new AmqpClient(engine);
                var receiver = client.connection().openReceiver("amqp")) {
            for (var body : bodies) {
                assertThat(receiver.receive(20, TimeUnit.SECONDS)
                                .rawInputStream()
                                .readAllBytes())
                        .isEqualTo(body);
            }
        }
    }

    @Test
    void coreConsumerReceivesMessagesBehindUnsafeBodyOrFooter() throws Exception {
        var messages = new ArrayList<>(unsafeBodies());
        unsafeValues().forEach(value -> messages.add(join(DURABLE, TEXT, mapSection(FOOTER, value))));
        sendAccepted("core", messages);
        engine.sendTo("core", "next", Duration.ZERO);

        assertThat(receiveText(engine.core(), "core")).isEqualTo("next");
        await().atMost(WAIT).until(() -> engine.gate("DLQ").getMessageCount() >= messages.size());
    }

    @Test
    void xpathSelectorSkipsUnsafeBodies() throws Exception {
        sendAccepted("xpath", unsafeBodies());
        sendAccepted("xpath", List.of(join(hex(VALUE + "a104"), "<a/>".getBytes(UTF_8))));

        try (var connection = engine.core();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue("xpath"), "XPATH '/a'")) {
            assertThat(consumer.receive(WAIT.toMillis()).getBody(String.class)).isEqualTo("<a/>");
        }
    }

    @Test
    void valuesAtTheDepthLimitsAreStoredAndConverted() throws Exception {
        var messages = new ArrayList<byte[]>();
        for (var nesting : NestedAmqp.values()) {
            var value = nesting.of(31);
            // The message is not durable, so that its annotations are encoded again.
            messages.add(join(mapSection(ANNOTATIONS, value), mapSection(PROPERTIES, value), TEXT));
            messages.add(join(hex(VALUE), nesting.of(1_000)));
        }
        sendAccepted("limits", messages);
        engine.sendTo("limits", "last", Duration.ZERO);

        try (var connection = engine.core();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue("limits"))) {
            assertThat(consumer.receive(WAIT.toMillis()).getBody(String.class)).isEqualTo("ok");
            await().atMost(WAIT)
                    .pollInSameThread()
                    .until(() -> consumer.receive(WAIT.toMillis()) instanceof jakarta.jms.TextMessage text
                            && "last".equals(text.getText()));
        }
    }

    @Test
    void unsafeAnnotationsAndPropertiesAreRejectedAndTheLinkStaysOpen() throws Exception {
        engine.create("heads", QueueAttributes.DEFAULT);
        try (var client = new AmqpClient(engine);
                var sender = client.connection().openStreamSender("heads")) {
            for (var value : unsafeValues()) {
                for (var section : List.of(ANNOTATIONS, PROPERTIES)) {
                    assertThat(send(sender, join(mapSection(section, value), TEXT)))
                            .isEqualTo(DeliveryState.Type.REJECTED);
                }
            }
            assertThat(send(sender, TEXT)).isEqualTo(DeliveryState.Type.ACCEPTED);
        }

        assertThat(engine.take("heads", 1)).containsExactly("ok");
    }

    @Test
    void deeplyNestedFrameClosesConnection() throws Exception {
        Object nested = "innermost";
        for (var level = 0; level < 100; level++) {
            nested = List.of(nested);
        }
        try (var client = new AmqpClient(engine)) {
            client.connection().openSender("frames").openFuture().get(20, TimeUnit.SECONDS);
            var link = client.connection().openSender("frames", new SenderOptions().properties(Map.of("x", nested)));

            assertThatThrownBy(() -> link.openFuture().get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(ClientIOException.class);
        }
    }

    @Test
    void frameWithHugeArraysClosesConnectionBeforeLogin() throws Exception {
        assertThat(responseToOpenFrame(NestedAmqp.hugeArrays())).startsWith("AMQP");
    }

    private static String responseToOpenFrame(byte[] fields) throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), engine.port())) {
            socket.setSoTimeout((int) WAIT.toMillis());
            var size = ByteBuffer.allocate(4).putInt(11 + fields.length).array();
            socket.getOutputStream().write(join(hex("414d515000010000"), size, hex("02000000005310"), fields));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void coreBodyDeclaringHugeValuesIsNotDecoded() throws Exception {
        try (var connection = engine.core();
                var session = (ActiveMQSession) connection.createSession()) {
            for (var queue : List.of("claims-cmq", "claims-amqp")) {
                engine.create(queue, QueueAttributes.DEFAULT);
                var core = session.getCoreSession();
                var producer = core.createProducer(queue);
                producer.send(core.createMessage(Message.MAP_TYPE, true)
                        .writeBodyBufferBytes(hex("01" + "00000001" + "000000027800" + "04" + "7fffff00")));
                producer.send(core.createMessage(Message.STREAM_TYPE, true).writeBodyBufferBytes(hex("047fffff00")));
                producer.send(core.createMessage(Message.OBJECT_TYPE, true).writeBodyBufferBytes(hex("7fffff00")));
                engine.sendTo(queue, "next", Duration.ZERO);
            }
        }

        assertThat(engine.take("claims-cmq", 4)).hasSize(4).endsWith("next");
        assertThat(receiveText(engine.amqp(), "claims-amqp")).isEqualTo("next");
    }

    @Test
    void corePropertyDeclaringHugeValueIsRejected() throws Exception {
        engine.create("properties", QueueAttributes.DEFAULT);
        try (var connection = engine.core();
                var session = (ActiveMQSession) connection.createSession()) {
            var message = new CoreMessage(0, 100) {
                @Override
                public synchronized void sendBuffer(io.netty.buffer.ByteBuf out, int deliveryCount) {
                    super.sendBuffer(out, deliveryCount);
                    // Overwrite the length of the only property.
                    out.setInt(out.writerIndex() - Integer.BYTES, 0x7fffff00);
                }
            };
            message.setDurable(true).putBytesProperty("x", new byte[0]);

            assertThatThrownBy(() -> session.getCoreSession()
                            .createProducer("properties")
                            .send(message))
                    .hasMessageContaining("a value in the properties claims a length of 2147483392 bytes");
        }
    }

    @Test
    void deeplyNestedSelectorsAreRejectedAndLongOnesWork() throws Exception {
        var longOne = "name = '" + "x".repeat(20_000) + "'" + " OR id = 1".repeat(1_000) + " OR name IS NULL";
        try (var connection = engine.core("selectors");
                var session = connection.createSession()) {
            var queue = session.createQueue("selected");
            for (var deep : List.of("a" + " + 1".repeat(300) + " = 1", "NOT ".repeat(300) + "a")) {
                assertThatThrownBy(() -> session.createConsumer(queue, deep))
                        .isInstanceOf(InvalidSelectorException.class)
                        .hasMessageContaining("allowed: up to 200 levels");
                assertThatThrownBy(() -> session.createDurableConsumer(session.createTopic("news"), "all", deep, false))
                        .hasMessageContaining("allowed: up to 200 levels");
            }
            session.createProducer(queue).send(session.createTextMessage("selected"));

            assertThat(session.createConsumer(queue, longOne).receive(WAIT.toMillis()))
                    .isNotNull();
        }
    }

    @Test
    void errorReadingOneMessageDoesNotAffectOthers() {
        engine.create("errors", QueueAttributes.DEFAULT);
        var poison = engine.sendTo("errors", "poison", Duration.ZERO).value();
        engine.sendTo("errors", "healthy", Duration.ZERO);
        var failing = new ReceivedMessageReader<Delivery>() {
            @Override
            public boolean canRead(MessageReference ref, ConversionSizeLimit sizes) {
                failAtPoison(ref);
                return true;
            }

            @Override
            public Delivery read(MessageReference ref, Lease lease) {
                failAtPoison(ref);
                return ReceivedMessageReader.OF_CMQ.read(ref, lease);
            }

            private void failAtPoison(MessageReference ref) {
                if (ref.getMessageID() == poison) {
                    throw new StackOverflowError();
                }
            }
        };

        var received = TestEngine.now(engine.gate("errors").receiver().receive(16, WAIT, Duration.ofHours(1), failing));

        assertThat(received).extracting(Delivery::body).containsExactly("healthy");
        assertThat(engine.gate("errors").table().leased()).isEqualTo(2);
    }

    private static String receiveText(Connection opened, String queue) throws JMSException {
        try (var connection = opened;
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            return consumer.receive(WAIT.toMillis()).getBody(String.class);
        }
    }

    private static void sendAccepted(String queue, List<byte[]> messages) throws Exception {
        sendAccepted(engine, queue, messages);
    }

    static void sendAccepted(TestEngine engine, String queue, List<byte[]> messages) throws Exception {
        try (var client = new AmqpClient(engine);
                var sender = client.connection().openStreamSender(queue)) {
            for (var message : messages) {
                assertThat(send(sender, message)).isEqualTo(DeliveryState.Type.ACCEPTED);
            }
        }
    }

    public static DeliveryState.Type send(StreamSender sender, byte[] encoded) throws Exception {
        var message = sender.beginMessage();
        try (var out = message.rawOutputStream()) {
            out.write(encoded);
        }
        return message.tracker()
                .awaitSettlement(20, TimeUnit.SECONDS)
                .remoteState()
                .getType();
    }
}
