/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static io.quorummq.content.ContentExamplesTest.connect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.model.Client.RejectedException;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends each property name that Artemis reserves with values of types that Artemis does not expect. */
@LongGroup.Clients
@SuppressWarnings("try") // See Link.
final class ReservedNamesTest {
    private static final List<String> CONSTANTS = List.of(
            "api.core.Message",
            "reader.MessageUtil",
            "core.client.impl.ClientConsumerImpl",
            "core.protocol.mqtt.MQTTUtil",
            "core.protocol.openwire.OpenWireConstants",
            "protocol.amqp.converter.AMQPMessageSupport");

    /** Leaves out the ids for duplicate detection, whose repetition discards a message. */
    private static final Pattern RESERVED = Pattern.compile("(?!.*_DUP)(_|JMS|NATIVE_|mqtt\\.|x-opt-).+");

    private static final ByteBuffer BYTES = ByteBuffer.wrap(new byte[] {1});
    private static final Map<Object, String> AMQP_VALUES = Map.of("x", "a10178", -7, "54f9", BYTES, "a00101");
    private static final Map<Wire, Set<Object>> VALUES = Map.of(
            Wire.CORE, Set.of("x", -7, BYTES, true, "x".repeat(Short.MAX_VALUE)),
            Wire.AMQP, AMQP_VALUES.keySet(),
            Wire.OPENWIRE, Set.of(-7),
            Wire.STOMP, Set.of("x"));
    private static final int EMPTY_POLLS_MAX = 30;

    /** The description of each confirmed message, by its number. */
    private final Map<Integer, String> confirmed = new TreeMap<>();

    private int number;

    @Test
    void everyConfirmedMessageIsDeliveredOrDeadLettered(@TempDir Path directory) throws Exception {
        try (var node = new TestNode(directory, ReservedNamesTest::withQueues)) {
            for (var sender : new TreeSet<>(VALUES.keySet())) {
                for (var value : VALUES.get(sender)) {
                    send(node, sender, names(), value);
                }
            }
            send(node, Wire.CORE, Set.of("ordinary"), "x");
            assertThat(confirmed).containsKey(number).hasSizeGreaterThan(number / 2);

            node.restartAfter(Duration.ZERO);

            var softly = new SoftAssertions();
            softly.assertThatCode(() -> browseOverRest(node))
                    .as("browsing over REST")
                    .doesNotThrowAnyException();
            for (var wire : Wire.values()) {
                if (wire.isJms()) {
                    softly.assertThatCode(() -> browse(node, wire))
                            .as("browsing over %s", wire)
                            .doesNotThrowAnyException();
                }
                softly.assertThatCode(() -> receive(node, wire, wire.name()))
                        .as(wire.name())
                        .doesNotThrowAnyException();
            }
            softly.assertThatCode(() -> receive(node, Wire.REST, "expired"))
                    .as("expiry")
                    .doesNotThrowAnyException();
            softly.assertThatCode(() -> receive(node, Wire.OPENWIRE, "pulled?consumer.prefetchSize=0"))
                    .as("OpenWire without prefetch")
                    .doesNotThrowAnyException();
            softly.assertAll();
        }
    }

    private static Set<String> names() throws ReflectiveOperationException {
        var names = new TreeSet<String>();
        for (var type : CONSTANTS) {
            for (var field :
                    Class.forName("org.apache.activemq.artemis." + type).getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    names.add(String.valueOf(field.get(null)));
                }
            }
        }
        names.removeIf(RESERVED.asMatchPredicate().negate());
        return names;
    }

    private void send(TestNode node, Wire sender, Set<String> names, Object value) throws Exception {
        for (var rest = names.iterator(); rest.hasNext(); ) {
            try (var link = connect(node, sender)) {
                while (rest.hasNext()) {
                    var name = rest.next();
                    number++;
                    link.send("all", message(sender, name, value));
                    confirmed.put(number, sender + " " + name + "=" + "%.10s".formatted(Content.show(value)));
                }
            } catch (RejectedException | ClassCastException rejected) {
                // The broker or the client library has rejected the message, and may have closed the connection.
            }
        }
    }

    private Specimen message(Wire sender, String name, Object value) {
        if (sender != Wire.AMQP) {
            var content = new Content().withBody("x").put("durable", true).put(Content.PROPERTY + name, value);
            return ContentExamplesTest.of(sender, content.put(Content.PROPERTY + Content.NUMBER, "#" + number));
        }
        var label = "a1" + sized(Content.NUMBER) + "a1" + sized("#" + number);
        var entry = sized(name) + AMQP_VALUES.get(value);
        var sections = name.startsWith("x-opt-")
                ? section("72", "02a3" + entry) + section("74", "02" + label)
                : section("74", "04a1" + entry + label);
        return ContentExamplesTest.amqp("005370c0020141" + sections + "005377a10178");
    }

    private static String sized(String text) {
        return "%02x".formatted(text.length()) + HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    private static String section(String code, String map) {
        return "0053%sc1%02x%s".formatted(code, map.length() / 2, map);
    }

    private void browse(TestNode node, Wire wire) throws Exception {
        try (var link = (JmsLink) connect(node, wire)) {
            assertThat(link.browseToEnd(wire.name())).isEqualTo("#" + number);
        }
    }

    private void browseOverRest(TestNode node) throws Exception {
        try (var link = (RestLink) connect(node, Wire.REST)) {
            for (var offset = 0; offset < confirmed.size(); offset += 50) {
                assertThat(link.client()
                                .call("GET", "/queues/REST/messages?limit=50&offset=" + offset)
                                .rows("messages"))
                        .isNotEmpty();
            }
        }
    }

    private void receive(TestNode node, Wire wire, String queue) throws Exception {
        var missing = new TreeMap<>(confirmed);
        try (var link = connect(node, wire);
                var deadLetters = connect(node, Wire.REST)) {
            for (var emptyPolls = 0; emptyPolls < EMPTY_POLLS_MAX && !missing.isEmpty(); ) {
                var messages = link.poll(queue);
                if (messages.isEmpty()) {
                    emptyPolls++;
                    removeDeadLetters(deadLetters, queue.replaceFirst("\\?.*", ""), missing);
                }
                messages.forEach(message -> missing.remove(message.number()));
            }
        }
        assertThat(missing).isEmpty();
    }

    private void removeDeadLetters(Link link, String queue, Map<Integer, String> missing) throws Exception {
        for (var letters = link.poll(queue + "-dead"); !letters.isEmpty(); letters = link.poll(queue + "-dead")) {
            assertThat(letters).as("the ordinary message is delivered").noneMatch(letter -> letter.number() == number);
            letters.forEach(letter -> missing.remove(letter.number()));
        }
    }

    /** Diverts each message to one queue for each protocol, and to one in which it expires. */
    private static String withQueues(String xml) {
        var targets = new ArrayList<>(List.of("pulled"));
        List.of(Wire.values()).forEach(wire -> targets.add(wire.name()));
        var queues = new ArrayList<>(List.of("all", "expiring", "expired", "expired-dead"));
        var settings = new StringBuilder("<address-setting match='expiring'><expiry-address>expired</expiry-address>"
                + "<expiry-delay>1</expiry-delay></address-setting>");
        for (var target : targets) {
            queues.addAll(List.of(target, target + "-dead"));
            settings.append(
                    "<address-setting match='%s'><dead-letter-address>%<s-dead</dead-letter-address></address-setting>"
                            .formatted(target));
        }
        var addresses = queues.stream()
                .map("<address name='%s'><anycast><queue name='%<s'/></anycast></address>"::formatted)
                .toList();
        var divert = "<diverts><divert name='copies'><address>all</address><forwarding-address>expiring,"
                + String.join(",", targets) + "</forwarding-address><exclusive>true</exclusive></divert></diverts>";
        return xml.replace("CORE,AMQP;", "CORE,AMQP,OPENWIRE,STOMP,MQTT;")
                .replace("</address-settings>", settings + "</address-settings>" + divert)
                .replace("</addresses>", String.join("", addresses) + "</addresses>");
    }
}
