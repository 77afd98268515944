/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import jakarta.jms.BytesMessage;
import java.io.ByteArrayInputStream;
import java.io.ObjectInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a message body sent over one protocol can be received over every other protocol. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongGroup.Seeds
class CrossProtocolBodyTest {
    private static final int MEBIBYTE = 1 << 20;

    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        engine.create("bodies", TestQueueAttributes.maxMessageBytes(2 * MEBIBYTE));
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    static List<Arguments> everyDirection() {
        var directions = new ArrayList<Arguments>();
        for (var from : Protocol.values()) {
            for (var to : Protocol.values()) {
                directions.add(Arguments.of(from, to));
            }
        }
        return directions;
    }

    @ParameterizedTest
    @MethodSource("everyDirection")
    void textBodyIsUnchangedAcrossProtocols(Protocol from, Protocol to) throws Exception {
        for (var text : List.of("plain", "für 消息 \uD83D\uDE00 \uD840\uDC00", " \t\r\n\"'<&\\", "x".repeat(70_000))) {
            clients.send(from, "bodies", text);
            assertThat(clients.receive(to, "bodies")).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @MethodSource("everyDirection")
    void oneMebibyteTextBodyArrivesIntact(Protocol from, Protocol to) throws Exception {
        var text = "0123456789abcdé".repeat(MEBIBYTE / 16);
        assertThat(text.getBytes(StandardCharsets.UTF_8)).hasSize(MEBIBYTE);

        clients.send(from, "bodies", text);

        assertThat(clients.receive(to, "bodies")).isEqualTo(text);
    }

    @Test
    void bodyCompressedByCoreClientIsReadableOverAllProtocols() throws Exception {
        var text = "compressed ".repeat(50_000);
        try (var connection = engine.compressingCore();
                var session = connection.createSession();
                var producer = session.createProducer(session.createQueue("bodies"))) {
            for (var protocol : Protocol.values()) {
                producer.send(session.createTextMessage(text));
                assertThat(clients.receive(protocol, "bodies")).isEqualTo(text);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void bytesAreTextOverCmqIfUtf8AndBase64Otherwise(Protocol from) throws Exception {
        var seed = TestSeed.get();
        var random = new byte[MEBIBYTE];
        new Random(seed).nextBytes(random);
        for (var bytes : List.of(new byte[] {(byte) 0xff, 0, (byte) 0xc3, 40}, Arrays.copyOf(random, 3), random)) {
            bytes[0] = (byte) 0xff;
            clients.send(from, "bodies", bytes(bytes));
            var received = clients.receiveCmq("bodies");
            assertThat(received.isBase64()).as("seed %d", seed).isTrue();
            assertThat(Base64.getDecoder().decode(received.body())).isEqualTo(bytes);
        }
        for (var text : List.of("grün \uD83D\uDE00", "y".repeat(MEBIBYTE))) {
            clients.send(from, "bodies", bytes(text.getBytes(StandardCharsets.UTF_8)));
            var received = clients.receiveCmq("bodies");
            assertThat(received.isBase64()).isFalse();
            assertThat(received.body()).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void bytesBodyIsUnchangedBetweenJmsClients(Protocol from) throws Exception {
        var to = from == Protocol.CORE ? Protocol.AMQP : Protocol.CORE;
        for (var length : List.of(0, 5, MEBIBYTE)) {
            var bytes = new byte[length];
            new Random(length).nextBytes(bytes);
            clients.send(from, "bodies", bytes(bytes));
            var received = clients.receiveJms(to, "bodies", BytesMessage.class);
            assertThat(received.getBody(byte[].class)).isEqualTo(length == 0 ? null : bytes);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void emptyBodiesOfEveryKindAreEmptyTextOverCmq(Protocol from) throws Exception {
        var empty = List.<ProtocolTestClients.TestMessageFactory>of(
                session -> session.createMessage(),
                session -> session.createTextMessage(),
                session -> session.createTextMessage(""),
                bytes(new byte[0]));
        for (var making : empty) {
            clients.send(from, "bodies", making);
            var received = clients.receiveCmq("bodies");
            assertThat(received.body()).isEmpty();
            assertThat(received.isBase64()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void mapIsJsonOverCmq(Protocol from) throws Exception {
        clients.send(from, "bodies", session -> {
            var map = session.createMapMessage();
            map.setString("name", "grün");
            map.setInt("count", 3);
            map.setBoolean("ok", true);
            map.setBytes("raw", new byte[] {1, -1});
            map.setDouble("half", 0.5);
            map.setObject("none", null);
            return map;
        });

        assertThat(clients.receiveCmq("bodies").body())
                .startsWith("{")
                .endsWith("}")
                .contains(
                        "\"name\":\"grün\"",
                        "\"count\":3",
                        "\"ok\":true",
                        "\"raw\":\"Af8=\"",
                        "\"half\":0.5",
                        "\"none\":null");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void streamIsAJsonArrayOverCmq(Protocol from) throws Exception {
        clients.send(from, "bodies", session -> {
            var stream = session.createStreamMessage();
            stream.writeString("eins");
            stream.writeLong(2);
            stream.writeChar('3');
            stream.writeShort((short) 4);
            stream.writeByte((byte) 5);
            stream.writeFloat(0.25f);
            stream.writeBytes(new byte[] {1, -1});
            stream.writeBoolean(false);
            return stream;
        });

        assertThat(clients.receiveCmq("bodies").body()).isEqualTo("[\"eins\",2,\"3\",4,5,0.25,\"Af8=\",false]");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void emptyMapAndStreamAreEmptyJsonOverCmq(Protocol from) throws Exception {
        clients.send(from, "bodies", session -> session.createMapMessage());
        assertThat(clients.receiveCmq("bodies").body()).isEqualTo("{}");
        clients.send(from, "bodies", session -> session.createStreamMessage());
        assertThat(clients.receiveCmq("bodies").body()).isEqualTo("[]");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void objectIsItsSerializedBytesOverCmq(Protocol from) throws Exception {
        var object = new LinkedHashMap<>(Map.of("key", 1L));
        clients.send(from, "bodies", session -> session.createObjectMessage(object));

        var received = clients.receiveCmq("bodies");

        assertThat(received.isBase64()).isTrue();
        try (var stream = new ObjectInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(received.body())))) {
            assertThat(stream.readObject()).isEqualTo(object);
        }
    }

    private static ProtocolTestClients.TestMessageFactory bytes(byte[] bytes) {
        return session -> {
            var message = session.createBytesMessage();
            message.writeBytes(bytes);
            return message;
        };
    }
}
