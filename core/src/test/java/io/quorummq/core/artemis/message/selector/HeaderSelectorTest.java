/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a selector picks the same messages for a queue's consumer and for every kind of subscription. */
final class HeaderSelectorTest {
    private static final long PATIENCE = 10_000;
    private static final String LAST = "last";

    private static TestEngine engine;
    private static int names;

    @BeforeAll
    static void open(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    private static Connection connect(Protocol protocol, String clientId) throws JMSException {
        return protocol == Protocol.CORE ? engine.core(clientId) : engine.amqp(clientId);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            JMSPriority > 3                       | urgent
            JMSPriority * 2 BETWEEN 1 AND 4       | casual
            JMSTimestamp > 0                      | urgent casual
            JMSDeliveryMode = 'PERSISTENT'        | urgent
            JMSDeliveryMode <> 'PERSISTENT'       | casual
            JMSDeliveryMode IN ('NON_PERSISTENT') | casual
            JMSExpiration > 0                     | casual
            JMSMessageID LIKE 'ID:%'              | urgent casual
            JMSXGroupID = 'team'                  | urgent
            NOT (JMSPriority IS NULL)             | urgent casual
            """)
    void headerSelectsTheSameMessagesEverywhere(String condition, String expected) throws Exception {
        var selector = condition + " OR " + LAST + " = TRUE";
        for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
            var name = "headers-" + ++names;
            try (var connection = connect(protocol, name);
                    var session = connection.createSession()) {
                var queue = session.createQueue(name + "-queue");
                var topic = session.createTopic(name);
                var consumers = Map.of(
                        "queue", session.createConsumer(queue, selector),
                        "non-durable", session.createConsumer(topic, selector),
                        "durable", session.createDurableConsumer(topic, "durable", selector, false),
                        "shared", session.createSharedConsumer(topic, "shared", selector),
                        "shared durable", session.createSharedDurableConsumer(topic, "both", selector));

                send(session, queue);
                send(session, topic);

                for (var consumer : consumers.entrySet()) {
                    assertThat(receiveAll(consumer.getValue()))
                            .as("%s %s", protocol, consumer.getKey())
                            .containsExactlyInAnyOrder(expected.split(" "));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void noLocalAppliesToEachAlternativeOfASelector(Protocol protocol) throws Exception {
        var name = "no-local-" + protocol;
        var selector = "JMSPriority = 7 OR JMSPriority = 1 AND JMSTimestamp > 0 OR " + LAST + " = TRUE";
        try (var own = connect(protocol, name);
                var other = connect(protocol, name + "-other");
                var session = own.createSession()) {
            var topic = session.createTopic(name);
            var subscribers = List.of(
                    session.createConsumer(topic, selector, true),
                    session.createDurableConsumer(topic, "durable", selector, true));

            send(session, topic);
            send(other.createSession(), topic);

            for (var subscriber : subscribers) {
                assertThat(receiveAll(subscriber)).containsExactlyInAnyOrder("urgent", "casual");
            }
        }
    }

    private static void send(Session session, Destination destination) throws JMSException {
        try (var producer = session.createProducer(destination)) {
            var urgent = session.createTextMessage("urgent");
            urgent.setStringProperty("JMSXGroupID", "team");
            urgent.setIntProperty("JMSPriority", 0); // A client that does not use JMS may send such a property.
            producer.send(urgent, DeliveryMode.PERSISTENT, 7, 0);
            producer.send(session.createTextMessage("casual"), DeliveryMode.NON_PERSISTENT, 1, 600_000);
            var last = session.createTextMessage(LAST);
            last.setBooleanProperty(LAST, true);
            producer.send(last, DeliveryMode.PERSISTENT, 0, 0);
        }
    }

    private static List<String> receiveAll(MessageConsumer consumer) throws JMSException {
        var bodies = new ArrayList<String>();
        while (true) {
            var message = consumer.receive(PATIENCE);
            assertThat(message).as("the message after %s", bodies).isNotNull();
            if (message.propertyExists(LAST)) {
                return bodies;
            }
            bodies.add(message.getBody(String.class));
        }
    }
}
