/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.content.Content.Serialized;
import io.quorummq.content.Content.Untyped;
import io.quorummq.content.Route.Step;
import io.quorummq.queues.TestNode;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps one example of each fault that {@link MessageContentIT} has found, whatever its generator chooses in future. */
@Tag("slow")
@SuppressWarnings("try") // See Link.
final class ContentExamplesTest {
    private static final int PIECE_BYTES = 102_400;
    private static final String DURABLE = "005370c0020141";
    private static final String TEXT = "005377a10178";
    private static final String DELAYED =
            "005372c11902a314" + HexFormat.of().formatHex("x-opt-delivery-delay".getBytes(UTF_8)) + "5501";

    /** Scalars that JMS lacks, a binary, arrays, a described value, a map and an empty list. */
    private static final List<String> MIXED_VALUES =
            List.of(("40 41 50ff 70ffffffff 80ffffffffffffffff 830000010000000000 7432800007 a30173 a0020102"
                            + " e00402540708 e00402510708 e00702005301540708 005301a10178 c10502a1016b42 45")
                    .split(" "));

    private static Map<String, Specimen> examples() {
        var noise = ByteBuffer.allocate(3000);
        new SplittableRandom(1).nextBytes(noise.array());
        var examples = new LinkedHashMap<String, Specimen>();
        examples.put("large-with-priority-255", amqp("005370c004024150ff" + "005375b000020000" + "78".repeat(0x20000)));
        examples.put("priority-100", of(Wire.STOMP, new Content().withBody("x").put("priority", 100)));
        examples.put("number-as-body", amqp("005377542a"));
        examples.put("decimal-nan-in-list", amqp("005377c00601747c000000"));
        examples.put("empty-reply-to", amqp("005373c0070540404040a100" + TEXT));
        examples.put("described-array-in-footer", amqp(TEXT + "005378c10d02a30178e00702005301540708"));
        examples.put(
                "long-string-in-stream", of(Wire.OPENWIRE, new Content().withBody(List.of("x".repeat(10_000), 1))));
        examples.put("bytes-in-compressed-stream", of(Wire.OPENWIRE, new Content().withBody(List.of(noise, 1))));
        examples.put("object", of(Wire.CORE, new Content().withBody(new Serialized("x"))));
        examples.put("large-object", of(Wire.CORE, new Content().withBody(new Serialized("x".repeat(300_000)))));
        examples.put("map", of(Wire.CORE, new Content().withBody(Map.of("text", "x", "bytes", noise))));
        examples.put("bytes-without-type", of(Wire.CORE, new Content().withBody(new Untyped(noise))));
        examples.put("content-type", of(Wire.STOMP, new Content().withBody("x").put("content-type", "text/csv")));
        examples.put(
                "large-without-body",
                amqp(DELAYED + "005374d10002000d00000002a102765fb100020000" + "78".repeat(0x20000)));
        examples.put("surrogate-without-type", of(Wire.CORE, new Content().withBody(new Untyped("cut \ud83d here"))));
        examples.put(
                "marked-as-compressed",
                of(Wire.STOMP, new Content().withBody("x").put(Content.PROPERTY + "_AMQ_LARGE_COMPRESSED", true)));
        examples.put("core-marked-as-compressed", markedAsCompressed("x"));
        examples.put("large-marked-as-compressed", markedAsCompressed("x".repeat(300_000)));
        examples.put(
                "large-sequences", amqp(DURABLE + "00537645" + "005376" + large(MIXED_VALUES) + "005376c003015407"));
        examples.put(
                "large-nested-map",
                amqp(DURABLE + "005377" + compound("d1", List.of("a3016b", large(MIXED_VALUES), "5207", "43"))));
        examples.put("large-described", amqp(DURABLE + "005377" + "00a30178" + large(List.of())));
        examples.put(
                "large-stream",
                of(
                        Wire.CORE,
                        new Content()
                                .withBody(List.of(
                                        "\"é\n".repeat(60_000),
                                        "é",
                                        noise,
                                        true,
                                        (byte) -1,
                                        (short) -2,
                                        -3,
                                        -4L,
                                        5f,
                                        6d))));
        return examples;
    }

    private static Specimen markedAsCompressed(String body) {
        var content =
                new Content().withBody(body).put("priority", 4).put(Content.PROPERTY + "_AMQ_LARGE_COMPRESSED", true);
        return new Specimen(Wire.CORE, content, ByteBuffer.allocate(0), false, false, 0);
    }

    /** Returns an application-properties section of the given size. */
    private static String properties(int bytes) {
        return "005374d1%08x00000002a102765fb1%08x".formatted(bytes - 8, bytes - 21) + "78".repeat(bytes - 21);
    }

    /** Returns a properties section of the given size, which has only a user id. */
    private static String fields(int bytes) {
        return "005373d0%08x0000000240b0%08x".formatted(bytes - 8, bytes - 18) + "78".repeat(bytes - 18);
    }

    /** Adds a text with escapes that is long enough to be converted in pieces. */
    private static String large(List<String> values) {
        var all = new ArrayList<>(values);
        all.add("b100050000" + "22c3a90178".repeat(0x10000));
        return compound("d0", all);
    }

    static String compound(String type, List<String> values) {
        var content = String.join("", values);
        return "%s%08x%08x%s".formatted(type, content.length() / 2 + Integer.BYTES, values.size(), content);
    }

    @Test
    void examplesArriveOverEveryProtocolAfterARestart(@TempDir Path directory) throws Exception {
        var examples = examples();
        var differences = new ArrayList<String>();
        try (var node = new TestNode(directory, xml -> xml.replace("CORE,AMQP;", "CORE,AMQP,OPENWIRE,STOMP,MQTT;"))) {
            for (var example : examples.entrySet()) {
                try (var link = connect(
                        node, example.getValue().sender(), example.getValue().isCompressed())) {
                    for (var receiver : Wire.values()) {
                        link.send(example.getKey() + "-" + receiver, example.getValue());
                    }
                }
            }

            node.restartAfter(Duration.ZERO);

            for (var example : examples.entrySet()) {
                for (var receiver : Wire.values()) {
                    var queue = example.getKey() + "-" + receiver;
                    try (var link = connect(node, receiver)) {
                        var deliveries = receive(link, queue);
                        new Oracle(example.getValue(), new Route(0, Set.of(), receiver))
                                .differences(deliveries.get(0))
                                .forEach(part -> differences.add(queue + ": " + part + " of " + deliveries));
                    }
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    /** Artemis copies a file in pieces, and stops decoding the copy if a section ends with a piece. */
    @Test
    void copiesAreCompleteIfASectionEndsWithAPiece(@TempDir Path directory) throws Exception {
        var rest = PIECE_BYTES - DURABLE.length() / 2;
        var messages = List.of(
                amqp(DURABLE + properties(rest) + TEXT),
                amqp(DURABLE + properties(PIECE_BYTES) + TEXT),
                amqp(DURABLE + fields(rest) + properties(30) + TEXT));
        var routes = new ArrayList<Route>();
        for (var receiver : List.of(Wire.AMQP, Wire.STOMP)) {
            routes.add(new Route(0, Set.of(Step.DIVERT), receiver));
            routes.add(new Route(1, Set.of(Step.DIVERT, Step.DEAD_LETTER), receiver));
        }
        try (var node = new TestNode(directory, xml -> withRoutes(xml, routes))) {
            for (var route : routes) {
                try (var link = (AmqpLink) connect(node, Wire.AMQP)) {
                    for (var message : messages) {
                        link.send(route.first(), message);
                        await().pollInSameThread()
                                .until(() -> !route.has(Step.DEAD_LETTER) || link.reject(route.rejecting()));
                    }
                }
            }

            node.restartAfter(Duration.ZERO);

            for (var route : routes) {
                try (var link = connect(node, route.receiver())) {
                    for (var message : messages) {
                        assertThat(new Oracle(message, route)
                                        .differences(receive(link, route.last()).get(0)))
                                .as("%s", route)
                                .isEmpty();
                    }
                }
            }
        }
    }

    private static String withRoutes(String original, List<Route> routes) {
        var xml = original.replace("CORE,AMQP;", "CORE,AMQP,STOMP;")
                .replace("</addresses>", "</addresses><diverts></diverts>");
        for (var route : routes) {
            xml = xml.replaceFirst("</addresses>", route.addresses() + "$0")
                    .replaceFirst("</address-settings>", route.addressSettings() + "$0")
                    .replaceFirst("</diverts>", route.diverts() + "$0");
        }
        return xml;
    }

    static List<Content> receive(Link link, String queue) {
        return await(queue)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> link.poll(queue), any -> !any.isEmpty());
    }

    static Link connect(TestNode node, Wire wire) throws Exception {
        return connect(node, wire, false);
    }

    static Link connect(TestNode node, Wire wire, boolean compresses) throws Exception {
        return wire.connect(
                port -> new InetSocketAddress("127.0.0.1", node.port(port)), TestNode.CREDENTIAL, compresses);
    }

    static Specimen amqp(String hex) {
        var encoded = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        return new Specimen(Wire.AMQP, AmqpDecoder.message(encoded), encoded, false, false, 0);
    }

    static Specimen of(Wire sender, Content content) {
        content.parts().putIfAbsent("priority", 4);
        return new Specimen(sender, content, ByteBuffer.allocate(0), true, false, 0);
    }
}
