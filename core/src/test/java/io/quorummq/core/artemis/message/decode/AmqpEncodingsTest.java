/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static io.quorummq.core.artemis.engine.NestedAmqp.ANNOTATIONS;
import static io.quorummq.core.artemis.engine.NestedAmqp.PROPERTIES;
import static io.quorummq.core.artemis.engine.NestedAmqp.hex;
import static io.quorummq.core.artemis.engine.NestedAmqp.join;
import static io.quorummq.core.artemis.engine.NestedAmqp.mapSection;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.message.MessageEncoding;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the broker reads what it stores, and changes no value when it encodes an AMQP message again. */
final class AmqpEncodingsTest {
    private static final String STRING_DESCRIPTOR = "00a10355524ca10175";

    /** Values that Proton cannot decode, or that it encodes differently or not at all. */
    private static final List<String> VALUES = List.of(
            STRING_DESCRIPTOR,
            "005300a10175", // The descriptor 0, which Proton shortens to the next form
            "0044a10175",
            "00530100530240", // Two descriptors
            "005370a10175", // The descriptor of a header
            "005301c07f0140", // A list with a wrong size
            "e0060171000000ff", // An array of ints
            "e0020071", // An empty array
            "e0020340", // An array of nulls
            "e00702005301540708", // An array of described values
            "730001f600", // A character above U+FFFF
            "005301a102c328",
            "e00501a102c328",
            "a102c328"); // Strings that are not UTF-8

    @TempDir
    Path home;

    @Test
    void unusualValuesOfSmallAndLargeMessagesSurviveARestart() throws Exception {
        var messages = new ArrayList<byte[]>();
        for (var value : VALUES) {
            messages.add(nonDurable(value, 10));
            messages.add(nonDurable(value, 200_000));
        }
        try (var engine = TestEngine.inMemory(home)) {
            PoisonMessageTest.sendAccepted(engine, "orders", messages);

            engine.restart();

            try (var client = new AmqpClient(engine);
                    var receiver = client.connection().openReceiver("orders")) {
                for (var i = 0; i < messages.size(); i++) {
                    var value = VALUES.get(i / 2);
                    assertThat(receiver.receive(20, SECONDS).rawInputStream().readNBytes(200))
                            .as(value)
                            .containsSequence(hex("a30178" + value))
                            .containsSequence(hex("a10178" + value));
                }
            }
        }
    }

    @Test
    void wrongSizeOfThePropertiesOrAHighPriorityDoesNotDamageALargeMessage() throws Exception {
        var heads = List.of("005374c10d02a1017841", "005374c10102a1017841", "005370c004024150c8");
        var body = body(200_000);
        try (var engine = TestEngine.inMemory(home)) {
            PoisonMessageTest.sendAccepted(
                    engine,
                    "orders",
                    heads.stream().map(head -> join(hex(head), body)).toList());

            engine.restart();

            try (var client = new AmqpClient(engine);
                    var receiver = client.connection().openReceiver("orders")) {
                for (var i = 0; i < heads.size(); i++) {
                    // This client cannot decode a map with a wrong size.
                    assertThat(receiver.receive(20, SECONDS).rawInputStream().readAllBytes())
                            .endsWith(body);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "c10102a1017841", // Too small
                "c10d02a1017841", // Ends within the body
                "c11a02a1017841", // Ends after the message
                "d10000000400000002a1017841"
            })
    void wrongSizeOfThePropertiesDoesNotDamageASmallMessage(String map) throws Exception {
        var text = "the whole body";
        var body = join(hex("005377a10e"), text.getBytes(UTF_8));
        var nonDurable = join(hex("005374" + map), body);
        var durable = join(hex("005370c0020141"), nonDurable);
        try (var engine = TestEngine.inMemory(home)) {
            for (var queue : List.of("http", "core", "moved")) {
                PoisonMessageTest.sendAccepted(engine, queue, List.of(nonDurable, durable));
            }

            engine.restart();

            assertThat(engine.take("http", 2)).containsExactly(text, text);
            try (var connection = engine.core()) {
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue("core"), "x = TRUE");
                connection.start();
                assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo(text);
                assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo(text);
            }
            try (var client = new AmqpClient(engine);
                    var receiver = client.connection().openReceiver("orders")) {
                receiver.openFuture().get(20, SECONDS);
                var filter = FilterImpl.createFilter("x = TRUE");
                engine.gate("moved").moveReferences(filter, SimpleString.of("orders"), null);
                for (var i = 0; i < 2; i++) {
                    assertThat(receiver.receive(20, SECONDS).rawInputStream().readAllBytes())
                            .endsWith(nonDurable);
                }
            }
            var changed = new AMQPStandardMessage(0, durable, null);
            changed.putIntProperty("y", 1);
            MessageEncoding.update(changed);
            assertThat(changed.getSendBuffer(1, null).array()).endsWith(join(hex("a101795401"), body));
        }
    }

    @Test
    void linkMayHaveAValueWithAStringDescriptor() throws Exception {
        var options = new SenderOptions().properties(Map.of("x", new UnknownDescribedType("URL", "u")));
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine);
                var sender = client.connection().openSender("orders", options)) {
            sender.send(Message.create("sent")).awaitAccepted(20, SECONDS);

            assertThat(engine.take("orders", 1)).containsExactly("sent");
        }
    }

    @Test
    void fieldToIsNeitherOverwrittenNorFilledIn() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine);
                var receiver = client.connection().openReceiver("orders")) {
            client.send("orders", Message.create("").durable(false).to("devices/42"));
            client.send("orders", Message.create("").subject("delayed").annotation("x-opt-delivery-delay", 1L));

            assertThat(receiver.receive(20, SECONDS).message().to()).isEqualTo("devices/42");
            assertThat(receiver.receive(20, SECONDS).message().to()).isNull();
        }
    }

    /** The broker makes such a message durable, and so encodes it again. */
    private static byte[] nonDurable(String value, int bodyBytes) {
        return join(mapSection(ANNOTATIONS, hex(value)), mapSection(PROPERTIES, hex(value)), body(bodyBytes));
    }

    private static byte[] body(int bytes) {
        return ByteBuffer.allocate(8 + bytes).put(hex("005375b0")).putInt(bytes).array();
    }
}
