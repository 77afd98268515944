/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static io.quorummq.content.ContentExamplesTest.connect;
import static io.quorummq.content.ContentExamplesTest.receive;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks on one node that generated AMQP messages keep their bytes on every path, and that every kind of consumer gets
 * exactly the messages that match its selector. {@code -Dquorummq.test.content.scale=} multiplies its cases.
 */
@Tag("slow")
@LongGroup.Seeds
final class MessageFidelityTest {
    private static final int SCALE = Integer.getInteger(SearchRound.PROPERTY + "scale", LongGroup.isRunning() ? 10 : 1);

    private static TestNode node;

    private final Choices choose = new Choices(new SplittableRandom(TestSeed.get()));
    private final Findings failures = new Findings();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = new TestNode(
                directory,
                xml -> BareMessageCheck.configure(xml.replace("CORE,AMQP;", "CORE,AMQP,OPENWIRE,STOMP,MQTT;")));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void report() {
        assertThat(failures.list(2))
                .as("the failures with seed %d", TestSeed.get())
                .isEmpty();
    }

    @Test
    void bareAmqpMessageKeepsItsBytes() throws Exception {
        new BareMessageCheck(node, choose, failures).run(6 * SCALE);
    }

    @Test
    void halfMessageLosesOnlyItsStep() throws Exception {
        try (var cmq = node.cmq();
                var link = (AmqpLink) connect(node, Wire.AMQP)) {
            cmq.callAndWait("CreateQueue", Map.of("queueName", "half", "transaction", "1"));
            var half = halfMessage("prepare");
            link.send("half", half);
            link.send("half", halfMessage("commit"));

            var delivery = receive(link, "half").get(0);

            assertThat(new Oracle(half, new Route(0, Set.of(), Wire.AMQP)).differences(delivery))
                    .containsExactly(Content.ENCODED + "application-properties 0");
        }
    }

    private static Specimen halfMessage(String step) {
        var properties = Stream.of("CMQ_TRANSACTION", step, "CMQ_TRANSACTION_ID", "1", "v_", "x")
                .map(text -> "a1%02x".formatted(text.length()) + HexFormat.of().formatHex(text.getBytes(UTF_8)))
                .toList();
        return ContentExamplesTest.amqp("005373c00a054040a1017440a10172" + "005374"
                + ContentExamplesTest.compound("d1", properties) + "005377a10178");
    }

    @Test
    void copiedPropertiesOfAnEmptyAmqpMessageDoNotRemoveANewBody() throws Exception {
        try (var clients = new JmsClients(node)) {
            var qpid = clients.session(Wire.AMQP);
            var core = clients.session(Wire.CORE);
            clients.producer(Wire.AMQP).send(qpid.createQueue("empty"), qpid.createMessage());
            var empty = clients.browse(Wire.CORE, "empty", null).get(0);

            clients.producer(Wire.CORE)
                    .send(
                            core.createQueue("filled"),
                            JmsHeaderCheck.withPropertiesOf(empty, core.createTextMessage("x")));

            assertThat(clients.browse(Wire.AMQP, "filled", null).get(0).getBody(String.class))
                    .isEqualTo("x");
        }
    }

    @Test
    void forwardedMessageKeepsItsContent() throws Exception {
        new ForwardingCheck(node, choose, failures).run(10 * SCALE);
    }

    @Test
    void stompFrameFromATransactionCanBeForwarded() throws Exception {
        try (var stomp = (StompLink) connect(node, Wire.STOMP)) {
            stomp.confirm("BEGIN", Map.of("transaction", "t"));
            stomp.confirm("SEND", Map.of("destination", "/queue/committed", "transaction", "t"));
            stomp.confirm("COMMIT", Map.of("transaction", "t"));
            receive(stomp, "/queue/committed");

            stomp.forward("/queue/committed");

            receive(stomp, "/queue/committed");
        }
    }

    @Test
    void stompPrefixOverridesTheDestinationType() throws Exception {
        try (var stomp = (StompLink) connect(node, Wire.STOMP)) {
            stomp.confirm("SEND", Map.of("destination", "/queue/typed", "destination-type", "MULTICAST"));

            receive(stomp, "/queue/typed");
        }
    }

    @Test
    @SuppressWarnings("try") // See Link.
    void forwardedMqttMessageIsNeitherRetainedNorDeliveredAtMostOnce() throws Exception {
        var content = new Content()
                .withBody("x")
                .put(Content.PROPERTY + "mqtt.qos.level", 0)
                .put(Content.PROPERTY + "mqtt.message.retain", true);
        try (var clients = new JmsClients(node)) {
            for (var forwarder : List.of(Wire.CORE, Wire.OPENWIRE, Wire.STOMP)) {
                try (var link = connect(node, forwarder)) {
                    link.send("once-mqtt", ContentExamplesTest.of(forwarder, content.put("durable", true)));
                }
            }

            assertThat(clients.browse(Wire.CORE, "once-mqtt", null)).hasSize(3).allSatisfy(message -> {
                assertThat(message.getIntProperty("mqtt.qos.level")).isEqualTo(1);
                assertThat(message.propertyExists("mqtt.message.retain")).isFalse();
            });
        }
    }

    @Test
    void jmsHeadersSurviveEveryPairOfClients() throws Exception {
        try (var clients = new JmsClients(node)) {
            new JmsHeaderCheck(clients, choose, failures).run(SCALE);
        }
    }

    @Test
    void selectorFindsAMessageByTheIdThatAClientHasSeen() throws Exception {
        try (var clients = new JmsClients(node)) {
            for (var sender : JmsClients.WIRES) {
                var queue = "ids-" + sender;
                var session = clients.session(sender);
                clients.producer(sender).send(session.createQueue(queue), session.createTextMessage("x"));
                for (var viewer : EnumSet.of(sender, Wire.AMQP, Wire.CORE)) {
                    var id = clients.browse(viewer, queue, null).get(0).getJMSMessageID();
                    expectSelected(
                            clients, queue, "JMSMessageID = '%s' AND JMSMessageID IN ('x', '%<s')".formatted(id), 1);
                    expectSelected(
                            clients,
                            queue,
                            "JMSMessageID <> '%s' OR JMSMessageID NOT IN ('%<s') OR JMSMessageID = 'x'".formatted(id),
                            0);
                }
            }
        }
    }

    @Test
    void selectorSeesAmqpValuesAsJmsConsumersDo() throws Exception {
        var fields = "005373c00b07" + "5334" + "40".repeat(5) + "a30178";
        var properties = "005374c11b06" + "a10173a30178" + "a10174830000000000000009" + "a101647432800007";
        try (var clients = new JmsClients(node);
                var link = (AmqpLink) connect(node, Wire.AMQP)) {
            link.send("values", ContentExamplesTest.amqp(fields + properties + "005377a10178"));

            for (var selector : List.of(
                    "JMSMessageID = 'ID:AMQP_ULONG:52'", "JMS_AMQP_ContentType = 'x'", "s = 'x'", "t = 9", "d = 7")) {
                expectSelected(clients, "values", selector, 1);
            }
        }
    }

    @Test
    void fieldsOfAnMqttMessageCanBeSelectedAndForwarded() throws Exception {
        var content = new Content()
                .withBody(ByteBuffer.allocate(1))
                .put("correlation-id", "c")
                .put("content-type", "t");
        content.putProperty("v_color", "red");
        try (var clients = new JmsClients(node);
                var mqtt = (MqttLink) connect(node, Wire.MQTT);
                var amqp = (AmqpLink) connect(node, Wire.AMQP);
                var rest = (RestLink) connect(node, Wire.REST)) {
            rest.client().call("PUT", "/queues/sensor", Map.of());
            mqtt.send("sensor", ContentExamplesTest.of(Wire.MQTT, content));

            var selector = "v_color = 'red' AND JMSCorrelationID = 'c' AND JMS_AMQP_ContentType = 't'";
            expectSelected(clients, "sensor", selector, 1);
            receive(amqp, "sensor");
            amqp.forward("relayed");
            expectSelected(clients, "relayed", selector, 1);
            var relayed = receive(rest, "relayed").get(0);
            assertThat(relayed.properties()).isEqualTo(content.properties());
            assertThat(relayed.parts()).containsEntry("correlation-id", "c").containsEntry("content-type", "t");
        }
    }

    @Test
    void fieldThatTheProducerHasNotSetIsNull() throws Exception {
        try (var clients = new JmsClients(node)) {
            for (var sender : JmsClients.WIRES) {
                var session = clients.session(sender);
                var message = session.createMessage();
                clients.producer(sender).send(session.createQueue("unset"), message);
                message.setIntProperty("JMSXGroupSeq", 2);
                clients.producer(sender).send(session.createQueue("set"), message);
            }

            expectSelected(clients, "unset", "JMSXGroupSeq IS NULL", 3);
            expectSelected(clients, "unset", "JMSXGroupSeq = 0", 1); // Only the AMQP message.
            expectSelected(clients, "set", "JMSXGroupSeq IS NOT NULL", 3);
            expectSelected(clients, "unset", "__HDR_MESSAGE_ID IS NULL", 2);
        }
    }

    @Test
    void stompHeadersWithJmsNamesCanBeSelectedAsText() throws Exception {
        var content = new Content()
                .withBody("x")
                .put(Content.PROPERTY + "JMSXGroupSeq", "2")
                .put(Content.PROPERTY + "other", "2");
        try (var clients = new JmsClients(node);
                var stomp = (StompLink) connect(node, Wire.STOMP)) {
            stomp.send("/queue/texts", ContentExamplesTest.of(Wire.STOMP, content));

            for (var comparison :
                    List.of("= '2'", "IN ('2')", "LIKE '2%'", "= other", "= 2", "> -1", "BETWEEN 1 AND 3")) {
                expectSelected(clients, "texts", "JMSXGroupSeq " + comparison, 1);
            }
        }
    }

    @Test
    void amqpConsumerCanCompareAPropertyWithTheNameOfADeliveryMode() throws Exception {
        try (var clients = new JmsClients(node)) {
            var session = clients.session(Wire.AMQP);
            var message = session.createMessage();
            message.setStringProperty("kind", "PERSISTENT");
            message.setStringProperty("größe", "NON_PERSISTENT");
            clients.producer(Wire.AMQP).send(session.createQueue("kinds"), message);

            expectSelected(clients, "kinds", "kind = 'PERSIS' + 'TENT'", 1);
            assertThat(clients.browse(Wire.AMQP, "kinds", "kind = 'PERSISTENT' AND (JMSDeliveryMode) = 'PERSISTENT'"))
                    .hasSize(1);
            assertThat(clients.browse(Wire.AMQP, "kinds", "größe<>'NON_PERSISTENT' OR kind = 'DURABLE'"))
                    .isEmpty();
        }
    }

    private void expectSelected(JmsClients clients, String queue, String selector, int count) throws JMSException {
        for (var wire : JmsClients.WIRES) {
            if (clients.browse(wire, queue, selector).size() != count) {
                failures.add(selector, wire.name(), "does not select " + count + " of " + queue);
            }
        }
    }

    @Test
    void binaryCorrelationIdSurvivesAClassicClient() throws Exception {
        try (var amqp = (AmqpLink) connect(node, Wire.AMQP);
                var classic = (JmsLink) connect(node, Wire.OPENWIRE)) {
            amqp.send("binary", ContentExamplesTest.amqp("005373c009064040404040a001ff" + "005377a10178"));

            receive(classic, "binary");
            classic.forward("binary-back");

            assertThat(receive(amqp, "binary-back").get(0).parts())
                    .containsEntry("correlation-id", ByteBuffer.wrap(new byte[] {-1}));
        }
    }

    @Test
    void largeAmqpReplyHasTheIdOfItsRequest() throws Exception {
        try (var clients = new JmsClients(node)) {
            var classic = clients.session(Wire.OPENWIRE);
            var qpid = clients.session(Wire.AMQP);
            var request = classic.createMessage();
            request.setJMSReplyTo(classic.createQueue("responses"));
            clients.producer(Wire.OPENWIRE).send(classic.createQueue("requests"), request);
            var reply = qpid.createTextMessage("x".repeat(200_000));
            reply.setJMSCorrelationID(
                    clients.browse(Wire.AMQP, "requests", null).get(0).getJMSMessageID());

            clients.producer(Wire.AMQP).send(qpid.createQueue("responses"), reply);

            expectSelected(clients, "responses", "JMSCorrelationID = '" + request.getJMSMessageID() + "'", 1);
            for (var wire : JmsClients.WIRES) {
                assertThat(clients.browse(wire, "responses", null).get(0).getJMSCorrelationID())
                        .as("over %s", wire)
                        .isEqualTo(request.getJMSMessageID());
            }
        }
    }

    @Test
    void selectorPicksTheSameMessagesEverywhere() throws Exception {
        for (var round = 0; round < SCALE; round++) {
            try (var clients = new JmsClients(node)) {
                new SelectorCheck(node, clients, choose, failures).run("selected" + round);
            }
        }
    }
}
