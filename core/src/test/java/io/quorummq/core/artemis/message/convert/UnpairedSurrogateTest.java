/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that text with an unpaired surrogate, such as text truncated in the middle of an emoji, is delivered over every
 * protocol.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnpairedSurrogateTest {
    private static final String EMOJI = "\ud83d\ude07";
    private static final List<String> TEXTS = List.of(
            "cut \ud83d",
            "\ude07 rest",
            "\ud83d middle " + EMOJI,
            "x".repeat(2000) + "\ud83d",
            "nul \u0000 end",
            EMOJI);

    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    /**
     * Normalizes unpaired surrogates and their replacements, because libraries differ in which character they
     * substitute.
     */
    private static String normalized(String text) {
        return text.replaceAll("[?\ufffd\\p{Cs}]", "_");
    }

    @ParameterizedTest
    @CsvSource({"CORE,AMQP", "CORE,CMQ", "CORE,CORE", "AMQP,AMQP", "AMQP,CORE", "AMQP,CMQ"})
    void textsWithUnpairedSurrogatesArriveInOrder(Protocol from, Protocol to) throws Exception {
        var queue = "cut-" + from + "-" + to;
        engine.create(queue, QueueAttributes.DEFAULT);
        for (var text : TEXTS) {
            clients.send(from, queue, text);
        }

        var received = new ArrayList<String>();
        for (var ignored : TEXTS) {
            received.add(clients.receive(to, queue));
        }

        assertThat(received.stream().map(UnpairedSurrogateTest::normalized))
                .isEqualTo(TEXTS.stream().map(UnpairedSurrogateTest::normalized).toList());
        assertThat(received.get(TEXTS.size() - 1)).isEqualTo(EMOJI);
    }

    @Test
    void unpairedSurrogateIsReplacedInLargeMessage() throws Exception {
        var large = "x".repeat(200_000);
        clients.send(Protocol.CORE, "large", large + "\ud83d");

        assertThat(clients.receive(Protocol.AMQP, "large")).isEqualTo(large + "\ufffd");
    }

    @Test
    void unpairedSurrogatesAreReplacedInMapsStreamsAndProperties() throws JMSException {
        clients.send(Protocol.CORE, "parts", session -> {
            var map = session.createMapMessage();
            map.setString("half", "cut \ud83d");
            map.setString("whole", EMOJI);
            map.setStringProperty("name", "cut \ud83d");
            map.setJMSType("cut \ud83d");
            map.setJMSCorrelationID("cut \ud83d");
            return map;
        });
        clients.send(Protocol.CORE, "parts", session -> {
            var stream = session.createStreamMessage();
            stream.writeString("cut \ud83d");
            stream.writeInt(5);
            return stream;
        });
        clients.send(Protocol.CORE, "parts", "last");

        var map = clients.receiveJms(Protocol.AMQP, "parts", MapMessage.class);
        assertThat(map.getString("half")).isEqualTo("cut \ufffd");
        assertThat(map.getString("whole")).isEqualTo(EMOJI);
        assertThat(List.of(map.getStringProperty("name"), map.getJMSType(), map.getJMSCorrelationID()))
                .containsOnly("cut \ufffd");
        var stream = clients.receiveJms(Protocol.AMQP, "parts", StreamMessage.class);
        assertThat(stream.readString()).isEqualTo("cut \ufffd");
        assertThat(stream.readInt()).isEqualTo(5);
        assertThat(clients.receiveJms(Protocol.AMQP, "parts", TextMessage.class).getText())
                .isEqualTo("last");
    }
}
