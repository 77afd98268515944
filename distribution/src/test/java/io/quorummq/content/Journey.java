/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.quorummq.model.RestClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;

/** The way on which the messages of some producers reach one forwarder. */
record Journey(Party forwarder, History history, List<Party> origins) {
    /** The beginning of the names on the second shard. */
    static final String FAR = "far";

    static final String GROUP = "group";

    /** The beginning of the duplicate ids that producers set. */
    static final String OWN_ID = "own";

    private static final int LARGE_BYTES = 120_000;
    private static final int HOUR_MILLIS = 3_600_000;

    /** Returns the number of an origin's message. */
    int number(Party origin) {
        return (forwarder.ordinal() * 100 + history.ordinal()) * 100 + origin.ordinal() + 1;
    }

    String body() {
        return "x".repeat(history.isLarge() ? LARGE_BYTES : 1);
    }

    Specimen message(Party origin) {
        var content = RoundTrips.numbered(number(origin), body(), 4);
        switch (history) {
            case EXPIRY, DEAD_LETTER, LARGE_DEAD_LETTER -> content.put(Content.TTL, HOUR_MILLIS);
            case GROUP -> content.put("group-id", GROUP);
            case DUPLICATE_ID -> content.put(Content.PROPERTY + RoundTrips.DUPLICATE_ID, OWN_ID + number(origin));
            default -> {}
        }
        var delay = history == History.DELAY ? 100 : 0;
        return new Specimen(Wire.AMQP, content, ByteBuffer.wrap(amqp(content, delay)), false, false, delay);
    }

    /** Returns a new message with all that a forwarder was shown, as an integration framework copies it by name. */
    Specimen copy(Map<String, Object> shown, Party sender, int number) {
        var content = new Content();
        shown.forEach((name, value) -> {
            // The copies of a message would be duplicates of each other.
            var isOwnId = String.valueOf(value).startsWith(OWN_ID);
            if (name.endsWith("." + Content.NUMBER)) {
                content.put(Content.PROPERTY + name, "#" + number); // The user property of an MQTT producer.
            } else if (value != null && !isOwnId) {
                // MQTT allows no tabs or line breaks, which the history of a dead letter has.
                var isPlain = value instanceof Boolean
                        || value instanceof Long
                        || value instanceof Integer
                        || value instanceof Byte;
                content.put(
                        Content.PROPERTY + name,
                        isPlain && sender != Party.MQTT
                                ? value
                                : value.toString().replaceAll("\\s", " "));
            }
        });
        content.parts().putAll(RoundTrips.numbered(number, "x", 4).parts());
        return new Specimen(Wire.AMQP, content, ByteBuffer.wrap(amqp(content, 0)), false, false, 0);
    }

    private static byte[] amqp(Content content, long delay) {
        var message = Proton.message();
        message.setDurable(true);
        message.setMessageId("amqp" + content.number());
        message.setGroupId(content.text("group-id"));
        if (content.parts().get(Content.TTL) instanceof Integer millis) {
            message.setTtl(millis);
        }
        message.setApplicationProperties(new ApplicationProperties(content.properties()));
        message.setBody(new AmqpValue(new String(((ByteBuffer) content.body()).array(), UTF_8)));
        if (delay > 0) {
            message.setMessageAnnotations(
                    new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-delivery-delay"), delay)));
        }
        return AmqpLink.encode(message);
    }

    /** Returns the destination of the producers. */
    String first() {
        return switch (history) {
            case TOPIC, SUBSCRIPTION -> name("topic");
            case DEAD_LETTER, LARGE_DEAD_LETTER, EXPIRED, DIVERT -> name("first");
            default -> last();
        };
    }

    /** Returns the destination from which the forwarder receives. */
    String last() {
        return history == History.TOPIC && !forwarder.isHttp() ? first() : name("last");
    }

    private String name(String role) {
        return (history == History.OTHER_SHARD ? FAR : "near") + number(Party.CORE) + "-" + role;
    }

    String addressSettings() {
        var settings = switch (history) {
            case DEAD_LETTER, LARGE_DEAD_LETTER -> "<dead-letter-address>" + last() + "</dead-letter-address>";
            case REDRIVEN -> "<dead-letter-address>" + name("dead") + "</dead-letter-address>";
            case EXPIRED -> "<expiry-address>" + last() + "</expiry-address><expiry-delay>1</expiry-delay>";
            default -> "";
        };
        return settings.isEmpty() ? "" : "<address-setting match='" + first() + "'>" + settings + "</address-setting>";
    }

    String diverts() {
        return history == History.DIVERT
                ? ("<divert name='%s-divert'><address>%<s</address><forwarding-address>%s</forwarding-address>"
                                + "<exclusive>true</exclusive></divert>")
                        .formatted(first(), last())
                : "";
    }

    void createDestinations(RestClient rest) throws Exception {
        RoundTrips.create(rest, first());
        if (!last().equals(first())) {
            RoundTrips.create(rest, last());
            if (Party.isTopic(first())) {
                RoundTrips.subscribe(rest, first(), last());
            }
        }
        if (history == History.REDRIVEN) {
            RoundTrips.create(rest, name("dead"));
        }
    }

    /** Takes the messages, which have all been sent, to their last queue. */
    void complete(RestClient rest) throws Exception {
        if (history == History.DEAD_LETTER || history == History.LARGE_DEAD_LETTER || history == History.REDRIVEN) {
            endLeases(rest, "dead-letter");
        } else if (history == History.REDELIVERED) {
            endLeases(rest, "release");
        }
        if (history == History.REDRIVEN) {
            rest.call("POST", "/queues/" + name("dead") + "/redrive");
        }
    }

    private void endLeases(RestClient rest, String operation) throws Exception {
        var path = "/queues/" + first();
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Link.PATIENCE)
                .until(() -> rest.count(path) == origins.size());
        for (var message : rest.call("POST", path + "/receive?maxMessages=16&waitSeconds=20&visibilityTimeout=3600")
                .rows("messages")) {
            rest.call("POST", path + "/leases/" + message.text("receiptHandle") + "/" + operation);
        }
    }

    /** What is special about a message when the forwarder receives it. */
    enum History {
        DELAY,
        EXPIRY,
        GROUP,
        DUPLICATE_ID,
        LARGE,
        REDELIVERED,
        DEAD_LETTER,
        LARGE_DEAD_LETTER,
        EXPIRED,
        REDRIVEN,
        TOPIC,
        SUBSCRIPTION,
        DIVERT,
        OTHER_SHARD;

        boolean isLarge() {
            return this == LARGE || this == LARGE_DEAD_LETTER;
        }
    }
}
