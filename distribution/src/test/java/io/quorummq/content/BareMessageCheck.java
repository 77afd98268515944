/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static io.quorummq.content.ContentExamplesTest.connect;
import static io.quorummq.content.ContentExamplesTest.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.model.Client.RejectedException;
import io.quorummq.model.RestClient;
import io.quorummq.queues.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends generated AMQP messages along the paths that a {@link Route} lacks, and compares the bytes of their sections. */
@SuppressWarnings("try") // See Link.
record BareMessageCheck(TestNode node, Choices choose, Findings failures) {
    private static final String TO = "to";
    private static final String EXPIRY = "absolute-expiry-time";

    /** A path, with the settings of its first address and the fields that the manual allows it to change. */
    private enum Way {
        QUEUE(""),
        DELAY(""),
        TOPIC(""),
        REPLAY(""),
        MOVE("", TO),
        DEAD_LETTER("<dead-letter-address>%s</dead-letter-address>", TO, EXPIRY),
        EXPIRED("<expiry-address>%s</expiry-address><max-expiry-delay>1</max-expiry-delay>", TO, EXPIRY),
        STAMPED(EXPIRED.settings, TO, EXPIRY, Content.ENCODED + "application-properties 0"),
        EXPIRY_DELAY("<expiry-delay>3600000</expiry-delay>", TO, EXPIRY),
        INGRESS_TIME("<enable-ingress-timestamp>true</enable-ingress-timestamp>", TO);

        private final String settings;
        private final Set<String> changes;

        Way(String settings, String... changes) {
            this.settings = settings;
            this.changes = Set.of(changes);
        }

        String first() {
            return "bare-" + this;
        }

        String last() {
            return Set.of(TOPIC, MOVE, DEAD_LETTER, EXPIRED, STAMPED).contains(this) ? first() + "-last" : first();
        }
    }

    static String configure(String xml) {
        var settings = Stream.of(Way.values())
                .map(way -> "<address-setting match='%s'>%s</address-setting>"
                        .formatted(way.first(), way.settings.formatted(way.last())))
                .collect(Collectors.joining());
        return xml.replace("<acceptors>", "<message-expiry-scan-period>100</message-expiry-scan-period><acceptors>")
                .replaceFirst("</address-settings>", settings + "$0")
                .replace(
                        "</broker-plugins>",
                        "<broker-plugin class-name='" + StampingPolicy.class.getName() + "'/></broker-plugins>");
    }

    void run(int count) throws Exception {
        var rest = new RestClient(node.cmqEndpoints().get(0), TestNode.CREDENTIAL);
        for (var way : Way.values()) {
            var last = "/queues/" + way.last();
            rest.call("PUT", last, Map.of("maxMessageBytes", 1 << 20, "rewindSeconds", way == Way.REPLAY ? 3600 : 0));
            if (way == Way.TOPIC) {
                rest.call("PUT", "/topics/" + way.first(), Map.of("maxMessageBytes", 1 << 20));
                rest.call(
                        "PUT",
                        "/topics/" + way.first() + "/subscriptions/all",
                        Map.of("protocol", "queue", "endpoint", way.last()));
            }
            var sent = send(way, count);
            switch (way) {
                case MOVE ->
                    rest.call("POST", "/queues/" + way.first() + "/redrive", Map.of("targetQueue", way.last()));
                case DEAD_LETTER -> {
                    try (var link = (AmqpLink) connect(node, Wire.AMQP)) {
                        for (var i = 0; i < count; i++) {
                            await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> link.reject(way.first()));
                        }
                        await().until(() -> rest.count(last) == count);
                    }
                }
                case REPLAY -> {
                    check(way, sent);
                    await().until(() -> rest.count(last) == 0);
                    rest.call(
                            "POST",
                            last + "/rewind?startTime=" + (node.instant().getEpochSecond() - 3000));
                }
                default -> {}
            }
            check(way, sent);
        }
    }

    private Map<Integer, Specimen> send(Way way, int count) throws Exception {
        var sent = new HashMap<Integer, Specimen>();
        for (var rejections = 0; sent.size() < count; rejections++) {
            try (var link = connect(node, Wire.AMQP)) {
                while (sent.size() < count) {
                    var number = sent.size() + 1;
                    var size = number % 2 == 0 ? 110_000 : choose.length();
                    var message = new AmqpGrammar(choose).message(number, size, way == Way.DELAY ? 50 : 0);
                    link.send(way.first(), message);
                    message.content().put(Content.PROPERTY + StampingPolicy.STAMP, way == Way.STAMPED ? true : null);
                    sent.put(number, message);
                }
            } catch (RejectedException e) {
                assertThat(rejections).as("rejections, such as %s", e).isLessThan(2 * count);
            }
        }
        return sent;
    }

    private void check(Way way, Map<Integer, Specimen> sent) throws Exception {
        try (var link = connect(node, Wire.AMQP)) {
            for (var missing = new HashMap<>(sent); !missing.isEmpty(); ) {
                var delivery = receive(link, way.last()).get(0);
                var message = missing.remove(delivery.number());
                var differences =
                        new ArrayList<>(new Oracle(message, new Route(0, Set.of(), Wire.AMQP)).differences(delivery));
                differences.removeAll(way.changes);
                if (way.changes.contains(EXPIRY)) {
                    differences.remove("ttl");
                }
                if (way == Way.EXPIRED || way == Way.STAMPED) {
                    // The expiration was set and then removed.
                    differences.remove(Content.ENCODED + "properties 0");
                }
                for (var part : differences) {
                    failures.add(
                            part.split(" ", 2)[0] + " differs",
                            way + "/" + delivery.number(),
                            message.content().difference(part, delivery));
                }
            }
        }
    }
}
