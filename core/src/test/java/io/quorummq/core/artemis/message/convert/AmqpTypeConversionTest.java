/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.Search;
import jakarta.jms.BytesMessage;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.qpid.protonj2.client.AdvancedMessage;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal128;
import org.apache.qpid.protonj2.types.Decimal32;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a message with AMQP types that other protocols lack is still delivered and does not affect other messages.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("JavaUtilDate") // proton-j requires java.util.Date.
class AmqpTypeConversionTest {
    /** The encoded header section of a durable message. */
    private static final byte[] HEADER = {0, 0x53, 0x70, (byte) 0xc0, 2, 1, 0x41};

    private static final UUID ID = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
    private static final Date TIME = new Date(1_700_000_000_000L);
    private static final Binary BYTES = new Binary(new byte[] {0, -1, 1});

    private TestEngine engine;
    private AmqpClient client;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        client = new AmqpClient(engine);
    }

    @AfterAll
    void close() {
        client.close();
        engine.close();
    }

    /** Returns a value of every AMQP type. */
    private static Map<String, Object> values() {
        return Map.ofEntries(
                Map.entry("timestamp", TIME),
                Map.entry("uuid", ID),
                Map.entry("binary", BYTES),
                Map.entry("char", 'x'),
                Map.entry("symbol", Symbol.valueOf("s")),
                Map.entry("ubyte", UnsignedByte.valueOf((byte) 200)),
                Map.entry("ushort", UnsignedShort.valueOf((short) 60_000)),
                Map.entry("uint", UnsignedInteger.valueOf(5)),
                Map.entry("ulong", UnsignedLong.valueOf(-1L)),
                Map.entry("decimal32", new Decimal32(decimal32(-1999, -2))),
                Map.entry("decimal64", new Decimal64(decimal64(1999, -2))),
                Map.entry("decimal128", new Decimal128(6174L << 49, 1999)),
                Map.entry("float", 1.5f),
                Map.entry("flag", true));
    }

    private static int decimal32(int coefficient, int exponent) {
        return (coefficient < 0 ? 1 << 31 : 0) | (exponent + 101) << 23 | Math.abs(coefficient);
    }

    private static long decimal64(long coefficient, int exponent) {
        return (exponent + 398L) << 53 | coefficient;
    }

    private List<Message> received(String queue, int count) throws Exception {
        var received = new ArrayList<Message>();
        try (var connection = engine.core();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            while (received.size() < count) {
                var message = consumer.receive(10_000);
                assertThat(message).as("after " + texts(received)).isNotNull();
                received.add(message);
            }
            assertThat(consumer.receive(100)).isNull();
        }
        return received;
    }

    private void send(String queue, org.apache.qpid.protonj2.client.Message<?> message) throws Exception {
        assertThat(client.send(queue, message).isAccepted()).isTrue();
    }

    private static org.apache.qpid.protonj2.client.Message<String> text(String body) {
        return org.apache.qpid.protonj2.client.Message.create(body);
    }

    private static List<String> texts(List<Message> messages) throws Exception {
        var texts = new ArrayList<String>();
        for (var message : messages) {
            texts.add(
                    message instanceof TextMessage text
                            ? text.getText()
                            : message.getClass().getSimpleName());
        }
        return texts;
    }

    @Test
    void largeDataSectionsAreJoinedAndAreTextOnlyIfValid() throws Exception {
        var text = "中".repeat(100_000);
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        for (var end : List.of(bytes.length, bytes.length - 1)) {
            var message = AdvancedMessage.create();
            message.contentType("text/plain").footer("signature", "signed");
            for (var part : List.of(Arrays.copyOf(bytes, 100), Arrays.copyOfRange(bytes, 100, end))) {
                message.addBodySection(new org.apache.qpid.protonj2.types.messaging.Data(part));
            }
            client.send("sections", message);
        }

        var received = received("sections", 2);

        assertThat(received.get(0).getBody(String.class)).isEqualTo(text);
        assertThat(received.get(0).getStringProperty("JMS_AMQP_FT_signature")).isEqualTo("signed");
        assertThat(received.get(1).getBody(byte[].class)).isEqualTo(Arrays.copyOf(bytes, bytes.length - 1));
    }

    @Test
    void propertiesAreConvertedToClosestCoreType() throws Exception {
        var sent = text("all").durable(true);
        for (var value : values().entrySet()) {
            sent.property(value.getKey(), value.getValue());
        }
        send("properties", text("before"));
        send("properties", sent);
        send("properties", text("behind"));

        var received = received("properties", 3);

        assertThat(texts(received)).containsExactly("before", "all", "behind");
        var message = received.get(1);
        assertThat(message.getObjectProperty("timestamp")).isEqualTo(TIME.getTime());
        assertThat(message.getObjectProperty("uuid")).isEqualTo(ID.toString());
        assertThat(message.getObjectProperty("binary")).isEqualTo(new byte[] {0, -1, 1});
        assertThat(message.getStringProperty("char")).isEqualTo("x");
        assertThat(message.getObjectProperty("symbol")).isEqualTo("s");
        assertThat(message.getObjectProperty("ubyte")).isEqualTo((short) 200);
        assertThat(message.getObjectProperty("ushort")).isEqualTo(60_000);
        assertThat(message.getObjectProperty("uint")).isEqualTo(5);
        assertThat(message.getObjectProperty("ulong")).isEqualTo("18446744073709551615");
        assertThat(message.getObjectProperty("decimal32")).isEqualTo(-19.99);
        assertThat(message.getObjectProperty("decimal64")).isEqualTo(19.99);
        assertThat(message.getObjectProperty("decimal128")).isEqualTo(19.99);
        assertThat(message.getObjectProperty("float")).isEqualTo(1.5f);
        assertThat(message.getBooleanProperty("flag")).isTrue();
    }

    @Test
    void anyValueInAnySectionDoesNotBlockDelivery() throws Exception {
        var expected = new ArrayList<String>();
        var values = new ArrayList<Object>(values().values());
        values.add(List.of(1, "two", Map.of("three", ID)));
        values.add(Map.of("when", TIME, Symbol.valueOf("deep"), List.of(BYTES)));
        values.add(new UnknownDescribedType(Symbol.valueOf("a:type"), TIME));
        for (var value : values) {
            for (var name : List.of("x-opt-any", "x-opt-delivery-time-zone", "x-opt-ingress-time")) {
                var body = name + " " + value.getClass().getSimpleName();
                send("places", text(body).annotation(name, value).footer("x-f", value));
                expected.add(body);
            }
            for (var name :
                    List.of("JMSXGroupSeq", "JMSXUserID", "JMSXDeliveryCount", "_AMQ_DUPL_ID_2", "JMSType", "")) {
                if (!(value instanceof List || value instanceof Map || value instanceof UnknownDescribedType)) {
                    var body = name + " " + value.getClass().getSimpleName();
                    send("places", text(body).property(name, value));
                    expected.add(body);
                }
            }
        }

        assertThat(texts(received("places", expected.size()))).isEqualTo(expected);
    }

    @Test
    void bodiesOfEveryTypeArriveIntact() throws Exception {
        var message = org.apache.qpid.protonj2.client.Message.create();
        send("bodies", message.toAdvancedMessage().bodySections(List.of(new AmqpValue<>(values()))));
        send("bodies", org.apache.qpid.protonj2.client.Message.create(List.of(TIME, ID, BYTES, Map.of("a", 1))));
        send(
                "bodies",
                org.apache.qpid.protonj2.client.Message.create()
                        .toAdvancedMessage()
                        .bodySections(List.of(
                                new Data("two ".getBytes(StandardCharsets.UTF_8)),
                                new Data("parts".getBytes(StandardCharsets.UTF_8)))));
        send(
                "bodies",
                org.apache.qpid.protonj2.client.Message.create()
                        .toAdvancedMessage()
                        .bodySections(
                                List.of(new AmqpSequence<>(List.of(1, TIME)), new AmqpSequence<>(List.of("end")))));
        for (var value : values().values()) {
            send("bodies", org.apache.qpid.protonj2.client.Message.create(value));
        }
        send("bodies", text("last"));

        var received = received("bodies", 5 + values().size());

        var map = (MapMessage) received.get(0);
        assertThat(map.getLong("timestamp")).isEqualTo(TIME.getTime());
        assertThat(map.getString("uuid")).isEqualTo(ID.toString());
        assertThat(map.getDouble("decimal64")).isEqualTo(19.99);
        assertThat(map.getInt("ubyte")).isEqualTo(200);
        var list = (StreamMessage) received.get(1);
        assertThat(List.of(list.readObject(), list.readObject(), list.readObject(), list.readObject()))
                .usingRecursiveComparison()
                .isEqualTo(List.of(TIME.getTime(), ID.toString(), new byte[] {0, -1, 1}, "{\"a\":1}"));
        var data = (BytesMessage) received.get(2);
        var bytes = new byte[(int) data.getBodyLength()];
        data.readBytes(bytes);
        assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo("two parts");
        var sequence = (StreamMessage) received.get(3);
        assertThat(List.of(sequence.readObject(), sequence.readObject(), sequence.readObject()))
                .isEqualTo(List.of(1, TIME.getTime(), "end"));
        assertThat(((TextMessage) received.get(received.size() - 1)).getText()).isEqualTo("last");
    }

    @Test
    void cmqRendersValuesThatJsonLacks() throws Exception {
        for (var body : List.of(
                new Decimal64(decimal64(1999, -2)),
                List.of(new Decimal32(decimal32(-5, 0)), UnsignedLong.valueOf(-1L)),
                new UnknownDescribedType(Symbol.valueOf("a:type"), List.of(1, 2)),
                1.5f,
                ID)) {
            send("shown", org.apache.qpid.protonj2.client.Message.create(body));
        }

        assertThat(engine.take("shown", 5))
                .containsExactly("19.99", "[-5,18446744073709551615]", "[1,2]", "1.5", ID.toString());
    }

    /** An import compares this text with that of the export, which may come from another process in another time zone. */
    @Test
    void textOfKeysAndTimestampsDependsOnlyOnTheirValue() throws Exception {
        var array = "e00402540102";
        var describedArray = "00a30174e003015404";
        var timestamp = "830000018bcfe5687b";
        var map = HexFormat.of()
                .parseHex("005377c12706" + array + "41" + describedArray + "42" + timestamp + "c00a01" + timestamp);
        var time = "2023-11-14T22:13:20.123Z";
        var described = "UnknownDescribedType{descriptor=t, described=[4]}";
        sendRaw("keys-core", HEADER, map);
        sendRaw("keys-http", HEADER, map);
        sendRaw("keys-http", HEADER, HexFormat.of().parseHex("005377" + timestamp));

        assertThat(engine.take("keys-http", 2))
                .containsExactly(
                        "{\"[1, 2]\":true,\"%s\":false,\"%s\":[\"%s\"]}".formatted(described, time, time), time);
        var received = (MapMessage) received("keys-core", 1).getFirst();
        assertThat(received.getBoolean("[1, 2]")).isTrue();
        assertThat(received.getObject(described)).isEqualTo(false);
        assertThat(received.getString(time)).isEqualTo("[\"" + time + "\"]");
    }

    @Test
    void operatorsSeePropertiesAsConsumersDo() throws Exception {
        send("browsed", text("body").property("time", TIME).property("array", new int[] {1, 2}));

        var search = new Search(MessageSelection.ALL, "", 0, 1);
        var found = TestEngine.now(engine.broker().management("").browse("browsed", search, 100));

        assertThat(found.messages().getFirst().properties())
                .containsEntry("time", "1700000000000")
                .containsEntry("array", "[1,2]");
    }

    /** Sends a message whose body has an unknown format code. */
    private void sendBroken(String queue) throws Exception {
        sendRaw(queue, HEADER, new byte[] {0, 0x53, 0x77, (byte) 0xfe});
    }

    private void sendRaw(String queue, byte[]... sections) throws Exception {
        try (var sender = client.connection().openStreamSender(queue)) {
            var message = sender.beginMessage();
            try (var raw = message.rawOutputStream()) {
                for (var section : sections) {
                    raw.write(section);
                }
            }
            message.tracker().settlementFuture().get();
        }
    }

    @Test
    void onlyMalformedMessageIsDeadLettered() throws Exception {
        send("broken", text("before"));
        sendBroken("broken");
        send("broken", text("behind"));

        assertThat(texts(received("broken", 2))).containsExactly("before", "behind");

        var dead = engine.receiveFrom("DLQ", 1, Duration.ofSeconds(10));
        assertThat(dead).hasSize(1);
        engine.delete("DLQ", dead.get(0));
    }

    /** A last-value queue uses Artemis' own queue implementation rather than QuorumMQ's. */
    @Test
    void malformedMessageInLastValueQueueIsDeadLettered() throws Exception {
        engine.server()
                .createQueue(QueueConfiguration.of("latest")
                        .setRoutingType(RoutingType.ANYCAST)
                        .setLastValue(true));
        sendBroken("latest");
        send("latest", text("behind"));

        assertThat(texts(received("latest", 1))).containsExactly("behind");

        var dead = engine.receiveFrom("DLQ", 1, Duration.ofSeconds(10));
        assertThat(dead).hasSize(1);
        engine.delete("DLQ", dead.get(0));
    }

    @Test
    void malformedMessageStaysForOtherProtocolsWithoutDeadLetterQueue() throws Exception {
        sendBroken("DLQ");
        send("DLQ", text("behind"));

        assertThat(texts(received("DLQ", 1))).containsExactly("behind");

        var left = engine.receiveFrom("DLQ", 1, Duration.ofSeconds(10));
        assertThat(left).hasSize(1);
        assertThat(left.get(0).receiveCount()).isEqualTo(1);
        engine.delete("DLQ", left.get(0));
    }
}
