/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static io.quorummq.content.ContentExamplesTest.connect;
import static io.quorummq.content.ContentExamplesTest.receive;

import io.quorummq.queues.TestNode;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives generated selectors to every kind of consumer, and compares what each gets with the values that were sent. */
@SuppressWarnings("try") // See Link.
record SelectorCheck(TestNode node, JmsClients clients, Choices choose, Findings failures) {
    private static final int MESSAGES = 12;

    private record Sent(int priority, boolean isDurable, boolean expires, String word, int sequence) {}

    private record Condition(String text, Predicate<Sent> holds) {}

    private List<Condition> conditions() {
        return List.of(
                new Condition("JMSPriority BETWEEN 3 AND 6", sent -> sent.priority >= 3 && sent.priority <= 6),
                new Condition("JMSDeliveryMode = 'PERSISTENT'", Sent::isDurable),
                new Condition("JMSDeliveryMode IN ('NON_PERSISTENT')", sent -> !sent.isDurable),
                new Condition("JMSExpiration > JMSTimestamp", Sent::expires),
                new Condition("JMSType = 'red'", sent -> sent.word.equals("red")),
                new Condition("JMSCorrelationID LIKE 'b%'", sent -> sent.word.equals("blue")),
                new Condition("JMSXGroupID NOT IN ('red')", sent -> !sent.word.equals("red")),
                new Condition("JMSXGroupSeq > 1", sent -> sent.sequence > 1),
                new Condition("color <> 'blue'", sent -> !sent.word.equals("blue")),
                new Condition("color = 'JMSPriority'", sent -> sent.word.equals("JMSPriority")));
    }

    /** Uses each condition once. All of them have a value for every message. */
    void run(String name) throws Exception {
        var conditions = new ArrayList<>(conditions());
        Collections.shuffle(conditions, new Random(choose.random().nextLong()));
        for (var i = 0; i < conditions.size(); i += 2) {
            var a = conditions.get(i);
            var b = conditions.get(i + 1);
            check(
                    name + "-" + i,
                    choose.oneOf(
                            new Condition(a.text + " OR " + b.text, a.holds.or(b.holds)),
                            new Condition(a.text + " AND NOT (" + b.text + ")", a.holds.and(b.holds.negate()))));
        }
    }

    private void check(String name, Condition condition) throws Exception {
        var selector = condition.text + " OR n = '#0'";
        var consumers = new LinkedHashMap<String, Callable<Integer>>();
        for (var wire : JmsClients.WIRES) {
            subscribe(wire, name, selector)
                    .forEach((kind, consumer) ->
                            consumers.put(wire + " " + kind, () -> numberOf(JmsClients.receive(consumer))));
        }
        try (var queue = (StompLink) connect(node, Wire.STOMP);
                var topic = (StompLink) connect(node, Wire.STOMP);
                var durable = (StompLink) connect(node, Wire.STOMP)) {
            queue.subscribe(Map.of("selector", selector, "destination", "/queue/" + name + Wire.STOMP));
            topic.subscribe(Map.of("selector", selector, "destination", "/topic/" + name));
            durable.subscribe(
                    Map.of("selector", selector, "destination", "/topic/" + name, "durable-subscription-name", name));
            Map.of("queue", queue, "non-durable", topic, "durable", durable)
                    .forEach((kind, link) -> consumers.put(
                            "STOMP " + kind, () -> receive(link, name).get(0).number()));
            var expected = sendAll(name, condition);
            for (var wire : JmsClients.WIRES) {
                var session = clients.session(wire);
                var browsed = clients.browse(wire, name + wire, selector).iterator();
                consumers.put(wire + " browser", () -> numberOf(browsed.next()));
                var consumer = session.createConsumer(session.createQueue(name + wire), selector);
                consumers.put(wire + " queue", () -> numberOf(JmsClients.receive(consumer)));
            }
            for (var consumer : consumers.entrySet()) {
                var got = new TreeSet<Integer>();
                while (!got.contains(0)) {
                    got.add(consumer.getValue().call());
                }
                if (!got.equals(expected)) {
                    failures.add(condition.text, consumer.getKey(), "selects " + got + " instead of " + expected);
                }
            }
        }
    }

    private Map<String, MessageConsumer> subscribe(Wire wire, String name, String selector) throws JMSException {
        var session = clients.session(wire);
        var topic = session.createTopic(name);
        var consumers = new HashMap<String, MessageConsumer>();
        consumers.put("non-durable", session.createConsumer(topic, selector));
        consumers.put("durable", session.createDurableSubscriber(topic, name, selector, false));
        if (wire != Wire.OPENWIRE) {
            consumers.put("shared", session.createSharedConsumer(topic, name + "-shared", selector));
            consumers.put("shared durable", session.createSharedDurableConsumer(topic, name + "-both", selector));
        }
        return consumers;
    }

    /** Returns the numbers of the matching messages. Message 0 is the last one, and has the lowest priority. */
    private Set<Integer> sendAll(String name, Condition condition) throws Exception {
        var expected = new TreeSet<>(Set.of(0));
        var wires = List.copyOf(EnumSet.range(Wire.AMQP, Wire.STOMP));
        try (var stomp = connect(node, Wire.STOMP)) {
            for (var number = MESSAGES; number >= 0; number--) {
                var sent = new Sent(
                        number == 0 ? 0 : choose.below(10),
                        choose.oneIn(2),
                        choose.oneIn(2),
                        choose.oneOf("red", "blue", "JMSPriority"),
                        1 + choose.below(2));
                var sender = wires.get(number % wires.size());
                var body = "x".repeat(choose.oneIn(MESSAGES) ? 110_000 : 1);
                var destinations = Stream.concat(
                        Stream.of("/topic/" + name), wires.stream().map(wire -> "/queue/" + name + wire));
                for (var destination : destinations.toList()) {
                    if (sender == Wire.STOMP) {
                        stomp.send(
                                destination,
                                ContentExamplesTest.of(
                                        sender, frame(number, sent).withBody(body)));
                    } else {
                        send(sender, destination, frame(number, sent).withBody(body), sent);
                    }
                }
                if (condition.holds.test(sent)) {
                    expected.add(number);
                }
            }
        }
        return expected;
    }

    private Content frame(int number, Sent sent) {
        var content = new Content().put("priority", sent.priority).put("durable", sent.isDurable);
        Wire.CORE.fields().forEach(field -> content.put(field, sent.word));
        Map.of(
                        Content.NUMBER,
                        "#" + number,
                        "color",
                        sent.word,
                        "JMSXGroupSeq",
                        sent.sequence,
                        "expires",
                        sent.expires ? node.millis() + 3_600_000 : 0)
                .forEach((property, value) -> content.put(Content.PROPERTY + property, value));
        return content;
    }

    private void send(Wire sender, String destination, Content content, Sent sent) throws JMSException {
        var session = clients.session(sender);
        var message = JmsLink.withBody(session, content.body());
        message.setJMSType(sent.word);
        message.setJMSCorrelationID(sent.word);
        message.setStringProperty("JMSXGroupID", sent.word);
        for (var property : content.properties().entrySet()) {
            message.setObjectProperty(property.getKey(), property.getValue());
        }
        var name = destination.substring(destination.lastIndexOf('/') + 1);
        clients.producer(sender)
                .send(
                        destination.startsWith("/topic") ? session.createTopic(name) : session.createQueue(name),
                        message,
                        sent.isDurable ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT,
                        sent.priority,
                        sent.expires ? 3_600_000 : 0);
    }

    private static int numberOf(Message message) throws JMSException {
        return Integer.parseInt(message.getStringProperty(Content.NUMBER).substring(1));
    }
}
