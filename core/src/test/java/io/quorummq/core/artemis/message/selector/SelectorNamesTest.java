/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a selector can use any Java identifier, in any script, as a property name. */
@ParameterizedClass
@EnumSource(names = {"CORE", "AMQP"})
public class SelectorNamesTest {
    private static final long PATIENCE = 5000;

    private static TestEngine engine;
    private static int names;

    private final Protocol protocol;

    SelectorNamesTest(Protocol protocol) {
        this.protocol = protocol;
    }

    @BeforeAll
    static void open(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    private Connection connect() throws Exception {
        // Qpid JMS validates selectors itself and supports only ASCII.
        return protocol == Protocol.CORE ? engine.core("reader") : engine.amqp("reader&jms.validateSelector=false");
    }

    private static void send(Session session, Destination destination) throws Exception {
        try (var producer = session.createProducer(destination)) {
            for (var size : new String[] {"klein", "groß"}) {
                var message = session.createTextMessage(size);
                message.setStringProperty("größe", size);
                message.setIntProperty("数量", size.length());
                message.setStringProperty("plain", "größe");
                producer.send(message);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "größe = 'groß'",
                "数量 < 5 AND plain = 'größe'",
                "\"größe\" LIKE 'gr%' AND größe <> 'it''s größe'",
                "größe IN ('groß') OR missing IS NOT NULL"
            })
    void nonAsciiSelectorsWorkForQueueConsumersAndBrowsers(String selector) throws Exception {
        try (var connection = connect();
                var session = connection.createSession()) {
            var queue = session.createQueue("sizes-" + ++names);
            send(session, queue);

            // The core client validates the selectors of browsers itself.
            try (var browser =
                    session.createBrowser(queue, protocol == Protocol.CORE ? "\"größe\" = 'groß'" : selector)) {
                assertThat(Collections.list((Enumeration<?>) browser.getEnumeration()))
                        .hasSize(1);
            }
            try (var consumer = session.createConsumer(queue, selector)) {
                assertThat(((TextMessage) consumer.receive(PATIENCE)).getText()).isEqualTo("groß");
                assertThat(consumer.receive(100)).isNull();
            }
        }
    }

    @Test
    void invalidSelectorIsRejected() throws Exception {
        try (var connection = connect();
                var session = connection.createSession()) {
            var queue = session.createQueue("refusing");

            assertThatThrownBy(() -> session.createConsumer(queue, "größe = ")).isInstanceOf(JMSException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void durableSubscriptionsKeepTheirMessages(boolean isRestarted) throws Exception {
        var name = "subscription-" + ++names;
        try (var connection = connect();
                var session = connection.createSession()) {
            var topic = session.createTopic("topic-" + name);
            session.createDurableSubscriber(topic, name, "größe = 'groß'", false)
                    .close();
            send(session, topic);
        }
        if (isRestarted) {
            engine.restart();
        }

        try (var connection = connect();
                var session = connection.createSession();
                var subscriber = session.createDurableSubscriber(
                        session.createTopic("topic-" + name), name, "größe = 'groß'", false)) {
            assertThat(((TextMessage) subscriber.receive(PATIENCE)).getText()).isEqualTo("groß");
            assertThat(subscriber.receive(100)).isNull();
        }
    }
}
