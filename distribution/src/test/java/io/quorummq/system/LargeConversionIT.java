/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import io.quorummq.testing.LongGroup;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.client.AdvancedMessage;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a node with a 256 MB heap converts messages at the size limit, also for many clients at once. */
@LongGroup.Limits
final class LargeConversionIT {
    private static final int BYTES = 30_000_000;
    private static final long PATIENCE_MILLIS = 90_000;
    private static final String MIXED = "aé中\ud83d\ude00z";

    private static SingleNodeCluster node;

    private final String name = "q" + UUID.randomUUID();

    private enum Client {
        CORE,
        COMPRESSING_CORE,
        AMQP,
        OPENWIRE,
        COMPRESSING_OPENWIRE,
        SMALL_FRAME_OPENWIRE;

        Connection connect() throws JMSException {
            var url = "tcp://127.0.0.1:" + node.port(Port.CORE);
            ConnectionFactory factory = switch (this) {
                case CORE -> new ActiveMQConnectionFactory(url);
                case COMPRESSING_CORE -> new ActiveMQConnectionFactory(url + "?compressLargeMessage=true");
                case AMQP -> new JmsConnectionFactory(url.replace("tcp", "amqp"));
                case OPENWIRE -> ClassicClient.at(url);
                case COMPRESSING_OPENWIRE ->
                    ClassicClient.at(url + "?jms.useCompression=true&wireFormat.tightEncodingEnabled=false");
                case SMALL_FRAME_OPENWIRE -> ClassicClient.at(url + "?wireFormat.maxFrameSize=100000");
            };
            var connection = factory.createConnection(
                    node.credential().secretId(), node.credential().secretKey());
            connection.start();
            return connection;
        }
    }

    /** A map with one large value, or bytes in several sections. */
    private enum Shape {
        UINT_AND_BYTES,
        UINT_AND_TEXT,
        NESTED_BYTES,
        NESTED_TEXT,
        DATA_SECTIONS,
        CORE_BYTES,
        CORE_TEXT
    }

    @BeforeAll
    static void startNode(@TempDir Path directory) throws Exception {
        node = SingleNodeCluster.of(TestCluster.in(directory, "-Xmx256m"));
        node.configure("protocols=CORE,", "protocols=STOMP,MQTT,OPENWIRE,CORE,");
        node.start();
    }

    @AfterEach
    void nodeHasSurvived() {
        assertThat(node.output()).doesNotContain("MemoryError");
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SMALL_FRAME_OPENWIRE")
    void everyBodyTypeArrivesUnchanged(Client producer) throws Exception {
        var text = MIXED.repeat(70_000);
        var plain = "aé中".repeat(120_000);
        var bytes = text.getBytes(UTF_8);
        var values = List.<Object>of(
                true, (byte) 1, (short) 2, 3, 4L, 5f, 6d, 'c', "é", "é".repeat(100), "é".repeat(5_000), plain);
        for (var consumer : List.of(Client.CORE, Client.AMQP, Client.OPENWIRE, Client.COMPRESSING_OPENWIRE)) {
            for (var body : List.of(
                    text, bytes, values, Map.of("text", plain, "short", "é", "n", 7L), new StringBuilder(text))) {
                send(producer, body);

                assertReceived(consumer, body instanceof StringBuilder ? text : body);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"AMQP,CORE", "AMQP,OPENWIRE", "OPENWIRE,OPENWIRE", "COMPRESSING_OPENWIRE,AMQP", "COMPRESSING_CORE,AMQP"
    })
    void textAtTheLimitIsDelivered(Client producer, Client consumer) throws Exception {
        var text = "x".repeat(BYTES);

        send(producer, text);

        assertReceived(consumer, text);
    }

    @Test
    void openWireReceivesTheLargestMapThatItCanSend() throws Exception {
        var map = Map.of("text", "x".repeat(BYTES));

        send(Client.OPENWIRE, map);

        assertReceived(Client.OPENWIRE, map);
    }

    @ParameterizedTest
    @CsvSource({"AMQP,CORE,32000000", "CORE,AMQP,16000000", "AMQP,OPENWIRE,32000000"})
    void mapAtTheLimitIsDelivered(Client producer, Client consumer, int characters) throws Exception {
        var map = Map.of("text", "中" + "x".repeat(characters));

        send(producer, map);

        assertReceived(consumer, map);
    }

    @ParameterizedTest
    @CsvSource({
        "UINT_AND_BYTES,CORE",
        "UINT_AND_BYTES,STOMP",
        "UINT_AND_TEXT,OPENWIRE",
        "UINT_AND_TEXT,MQTT",
        "NESTED_BYTES,CORE",
        "NESTED_TEXT,STOMP",
        "DATA_SECTIONS,CORE",
        "CORE_BYTES,STOMP",
        "CORE_BYTES,MQTT",
        "CORE_TEXT,STOMP"
    })
    void everyShapeAtTheLimitIsDelivered(Shape shape, String consumer) throws Exception {
        assertDelivered(shape, consumer, BYTES);
    }

    private void assertDelivered(Shape shape, String consumer, int size) throws Exception {
        var isText = shape.name().endsWith("TEXT");
        var text = "x".repeat(shape == Shape.CORE_TEXT ? size / 2 : size);
        Object value = isText ? text : text.getBytes(UTF_8);
        var json = '"' + (isText ? text : Base64.getEncoder().encodeToString((byte[]) value)) + '"';
        var amqpValue = value instanceof byte[] bytes ? new Binary(bytes) : value;
        var message = AdvancedMessage.create();
        switch (shape) {
            case CORE_BYTES, CORE_TEXT -> send(Client.CORE, Map.of("v", value));
            case UINT_AND_BYTES, UINT_AND_TEXT ->
                sendAmqp(message.body(Map.of("n", UnsignedInteger.ONE, "v", amqpValue)));
            case NESTED_BYTES, NESTED_TEXT -> {
                sendAmqp(message.body(Map.of("v", Map.of("k", amqpValue))));
                value = "{\"k\":" + json + "}";
                json = '"' + value.toString().replace("\"", "\\\"") + '"';
            }
            case DATA_SECTIONS -> {
                var half = new Data(Arrays.copyOf((byte[]) value, size / 2));
                sendAmqp(message.addBodySection(half).addBodySection(half));
            }
        }

        if (consumer.equals("STOMP")) {
            try (var stomp = stomp()) {
                stomp.confirm("SUBSCRIBE id:1 destination:/queue/" + name);
                assertThat(stomp.receive().getBody().contains("\"v\":" + json)).isTrue();
            }
        } else if (consumer.equals("MQTT")) {
            var mqtt = new Mqtt3TestClient("tcp://127.0.0.1:" + node.port(Port.CORE), name, node.credential(), null);
            mqtt.subscribe(name);
            assertThat(mqtt.receive(1).get(0).contains(isText ? "x\0".repeat(text.length()) : text))
                    .isTrue();
            mqtt.disconnect();
        } else {
            assertReceived(
                    Client.valueOf(consumer), shape == Shape.DATA_SECTIONS ? value : Map.of("v", comparable(value)));
        }
    }

    @ParameterizedTest
    @CsvSource({"200000", "600000"})
    void compressedOpenWireBodyFitsTheFramesOfItsConsumer(int length) throws Exception {
        var text = "x".repeat(length);
        for (var body :
                List.of(text, text.getBytes(UTF_8), List.of(text), Map.of("v", text), new StringBuilder(text))) {
            send(Client.COMPRESSING_OPENWIRE, body);

            assertReceived(Client.SMALL_FRAME_OPENWIRE, body instanceof StringBuilder ? text : body);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "OPENWIRE"})
    void unusualEncodingsHaveNoLowerLimit(Client consumer) throws Exception {
        var bytes = new byte[BYTES / 2];
        var value = ByteBuffer.wrap(bytes);

        // All sizes of these maps and lists are wrong.
        sendEncoded("005377 c10004 a10176 b0", bytes, "a10164" + "c00001".repeat(999) + "40");
        assertReceived(consumer, Map.of("v", value, "d", "[".repeat(999) + "null" + "]".repeat(999)));

        sendEncoded("005377 d17fffffff00000004 c00002 5401 c10002a1016ba0020161 b0", bytes, "00530741 c10002 45 42");
        assertReceived(
                consumer,
                Map.of(
                        "[1, {k=\\x01a}]",
                        value,
                        "UnknownDescribedType{descriptor=7, described=true}",
                        "{\"[]\":false}"));

        sendEncoded("005375 b0", bytes, "005377a10178 00537645 00537540 005378c10100");
        assertReceived(consumer, bytes);

        sendEncoded("005377a10178 005375 b0", bytes, "");
        assertReceived(consumer, "x");
    }

    @ParameterizedTest
    @CsvSource({"AMQP,CORE", "CORE,AMQP"})
    void hugeMapKeyHasNoLowerLimit(Client producer, Client consumer) throws Exception {
        var map = Map.of("k".repeat(BYTES / 2), 1);

        send(producer, map);

        assertReceived(consumer, map);
    }

    /** Sends the usual property, and a body that has the bytes and their length between two hexadecimal parts. */
    private void sendEncoded(String before, byte[] bytes, String after) throws Exception {
        var encoded = ProtonBufferAllocator.defaultAllocator()
                .allocate()
                .writeBytes(HexFormat.of().parseHex("005374c10d02a105636f6c6f72a103726564" + before.replace(" ", "")))
                .writeInt(bytes.length)
                .writeBytes(bytes)
                .writeBytes(HexFormat.of().parseHex(after.replace(" ", "")));
        sendAmqp((AdvancedMessage<?>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AdvancedMessage.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "encode" -> encoded;
                    case "messageFormat" -> 0;
                    default -> proxy;
                }));
    }

    private void sendAmqp(org.apache.qpid.protonj2.client.Message<?> message) throws Exception {
        var login = new ConnectionOptions()
                .user(node.credential().secretId())
                .password(node.credential().secretKey());
        try (var client = org.apache.qpid.protonj2.client.Client.create()) {
            client.connect("127.0.0.1", node.port(Port.CORE), login)
                    .openSender(name)
                    .send(message.property("color", "red"))
                    .awaitAccepted();
        }
    }

    private static Object comparable(Object value) {
        return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    }

    @Test
    void mapAboveTheLimitStaysForItsOwnProtocol() throws Exception {
        var map = Map.of("text", "x".repeat(40_000_000));
        send(Client.AMQP, map);
        send(Client.AMQP, "next");

        assertReceived(Client.CORE, "next");
        assertReceived(Client.AMQP, map);
    }

    @Test
    void stompReceivesTheLargestMessagesThatItCanSend() throws Exception {
        var text = MIXED.repeat(1_400_000);
        var bytes = "x".repeat(BYTES);
        try (var stomp = stomp()) {
            stomp.send("destination:/queue/" + name, text);
            stomp.send("content-length:" + BYTES + " destination:/queue/" + name, bytes);
            stomp.confirm("SUBSCRIBE id:1 destination:/queue/" + name);

            assertThat(stomp.bodies(2).equals(List.of(text, bytes))).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "<a>, x, 26000000, </a>",
        "<a>, 中, 16000000, </a>",
        "<a b=\", x, 16000000, \"/>",
        "<a b=\", 中, 11000000, \"/>",
        "<a><![CDATA[, x, 16000000, ]]></a>",
        "<a>, <b/>, 1350000, </a>",
        "<a>, <b/>x, 790000, </a>"
    })
    void xpathMatchesALargeCompressedDocumentUnlessItHasTooManyNodes(String start, String part, int count, String end)
            throws Exception {
        var document = start + part.repeat(count) + end;
        send(Client.COMPRESSING_CORE, "<a>" + "<b/>".repeat(1_800_000) + "</a>");
        send(Client.COMPRESSING_CORE, document);

        try (var connection = Client.CORE.connect()) {
            var session = connection.createSession();
            var message = session.createConsumer(session.createQueue(name), "XPATH '/a[not(contains(., 0))]'")
                    .receive(PATIENCE_MILLIS);

            assertThat(document.equals(message.getBody(String.class))).isTrue();
        }
    }

    @Test
    void xpathSubscriberGetsADocumentThatIsTooLargeToEvaluate() throws Exception {
        var document = "<a>" + "x".repeat(30_000_000) + "</a>";
        try (var connection = Client.COMPRESSING_CORE.connect()) {
            var session = connection.createSession();
            var topic = session.createTopic(name);
            var subscriber = session.createConsumer(topic, "XPATH '/a'");

            session.createProducer(topic).send(session.createTextMessage(document));

            assertThat(document.equals(subscriber.receive(PATIENCE_MILLIS).getBody(String.class)))
                    .isTrue();
        }
    }

    @Test
    void slowConsumerNeitherBlocksOthersNorIsDisconnected() throws Exception {
        var text = "x".repeat(BYTES);
        try (var slow = stomp()) {
            slow.confirm("SUBSCRIBE id:1 ack:client destination:/queue/" + name);
            send(Client.AMQP, text);

            new LargeConversionIT().textAtTheLimitIsDelivered(Client.AMQP, Client.CORE);

            assertThat(slow.bodies(1).contains(text)).isTrue();
        }
    }

    @Test
    void subscribersTakeTurns() throws Exception {
        var text = "x".repeat(BYTES);
        var subscribers = new ArrayList<MqttTestClient>();
        for (var i = 0; i < 10; i++) {
            subscribers.add(
                    new Mqtt3TestClient("tcp://127.0.0.1:" + node.port(Port.CORE), name + i, node.credential(), null));
            subscribers.get(i).subscribe(name);
        }

        subscribers.get(0).publish(name, text, false);

        for (var subscriber : subscribers) {
            assertThat(subscriber.receive(1).contains(text)).isTrue();
            subscriber.disconnect();
        }
    }

    @Test
    void concurrentSendsAndDeliveriesTakeTurns() throws Exception {
        var text = "x".repeat(BYTES);
        var clients = new ArrayList<FutureTask<?>>();
        for (var consumer : List.of(Client.AMQP, Client.OPENWIRE, Client.OPENWIRE)) {
            var ownQueue = new LargeConversionIT();
            var client = new FutureTask<>(() -> {
                ownQueue.send(Client.OPENWIRE, text);
                ownQueue.assertReceived(consumer, text);
                return null;
            });
            clients.add(client);
            new Thread(client).start();
        }

        for (var client : clients) {
            client.get();
        }
    }

    @Test
    void httpReceivesTakeTurns() throws Exception {
        var body = new byte[3_900_000];
        Arrays.fill(body, (byte) 'x');
        for (var i = 0; i < 60; i++) {
            send(Client.COMPRESSING_CORE, body);
        }

        var cmq = node.cmq();
        var lengths = Stream.generate(() -> cmq.receiveMessage(name, Duration.ofSeconds(25))
                        .thenApply(message -> message.orElseThrow().body().length()))
                .limit(60)
                .toList();

        assertThat(lengths).extracting(CompletableFuture::join).containsOnly(body.length);
    }

    @Test
    void consumersThatStopReadingGiveWayToOthers() throws Exception {
        var text = "x".repeat(BYTES);
        try (var first = stomp();
                var second = stomp();
                var third = stomp()) {
            for (var stalled : List.of(first, second, third)) {
                stalled.confirm("SUBSCRIBE id:1 ack:client destination:/queue/" + name);
                send(Client.AMQP, text);
            }
            send(Client.AMQP, text);

            assertReceived(Client.CORE, text);
            assertReceived(Client.CORE, text);

            assertThat(node.output()).contains("has not read a large message in time");
        }
    }

    private static StompTestClient stomp() throws Exception {
        var stomp = new StompTestClient(node.port(Port.CORE));
        stomp.connect(node.credential(), "1.2", "host:localhost");
        return stomp;
    }

    private void send(Client client, Object body) throws JMSException {
        try (var connection = client.connect()) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var message = messageOf(session, body);
            message.setStringProperty("color", "red");
            session.createProducer(session.createQueue(name)).send(message);
        }
    }

    private static Message messageOf(Session session, Object body) throws JMSException {
        if (body instanceof byte[] bytes) {
            var message = session.createBytesMessage();
            message.writeBytes(bytes);
            return message;
        }
        if (body instanceof Map<?, ?> map) {
            var message = session.createMapMessage();
            for (var entry : map.entrySet()) {
                message.setObject((String) entry.getKey(), entry.getValue());
            }
            return message;
        }
        if (body instanceof List<?> values) {
            var message = session.createStreamMessage();
            for (var value : values) {
                message.writeObject(value);
            }
            return message;
        }
        return body instanceof String text
                ? session.createTextMessage(text)
                : session.createObjectMessage(body.toString());
    }

    private void assertReceived(Client client, Object body) throws JMSException {
        try (var connection = client.connect()) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var message = session.createConsumer(session.createQueue(name)).receive(PATIENCE_MILLIS);

            assertThat(message.getStringProperty("color")).isEqualTo("red");
            assertThat(Objects.deepEquals(bodyOf(message, body), body))
                    .as("%s received the %s", client, body.getClass())
                    .isTrue();
        }
    }

    private static Object bodyOf(Message message, Object expected) throws JMSException {
        if (message instanceof BytesMessage bytes) {
            var body = new byte[(int) bytes.getBodyLength()];
            bytes.readBytes(body);
            return body;
        }
        if (message instanceof MapMessage map) {
            var body = new HashMap<Object, Object>();
            for (var key : ((Map<?, ?>) expected).keySet()) {
                body.put(key, comparable(map.getObject((String) key)));
            }
            return body;
        }
        if (message instanceof StreamMessage stream) {
            var body = new ArrayList<Object>();
            while (body.size() < ((List<?>) expected).size()) {
                body.add(stream.readObject());
            }
            return body;
        }
        return message instanceof TextMessage text ? text.getText() : ((ObjectMessage) message).getObject();
    }
}
