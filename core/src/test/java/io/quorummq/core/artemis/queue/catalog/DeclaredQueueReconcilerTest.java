/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that a queue's messages remain accessible when {@code broker.xml} declares it with a different routing type.
 */
@Isolated("reads a log that others write to")
class DeclaredQueueReconcilerTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LogManager.getRootLogger();
    private final Level level = logger.getLevel();
    private final AbstractAppender appender = new AbstractAppender("lines", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            if (event.getLevel().isMoreSpecificThan(Level.WARN)) {
                lines.add(event.getMessage().getFormattedMessage());
            }
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
        Configurator.setRootLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        logger.removeAppender(appender);
        Configurator.setRootLevel(level);
    }

    private static UnaryOperator<String> declaring(String kind) {
        return xml -> xml.replace(
                "</addresses>",
                "<address name=\"orders\"><%s><queue name=\"orders\"/></%s></address></addresses>"
                        .formatted(kind, kind));
    }

    @Test
    void anycastQueueDeclaredAsMulticastStaysAnycast(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create(QueueAttributes.DEFAULT);
            engine.send("0", "1", "2", "3");
            lines.clear();

            engine.restart(declaring("multicast"));

            assertThat(lines)
                    .filteredOn(line -> line.contains("orders"))
                    .singleElement()
                    .asString()
                    .startsWith("Queue orders is anycast, but broker.xml declares it as multicast. It stays anycast");
            try (var clients = new ProtocolTestClients(engine)) {
                assertThat(clients.receive(Protocol.CORE, "orders")).isEqualTo("0");
                assertThat(clients.receive(Protocol.AMQP, "orders")).isEqualTo("1");
                assertThat(clients.receive(Protocol.CMQ, "orders")).isEqualTo("2");
                clients.send(Protocol.CORE, "orders", "4");
                assertThat(engine.take("orders", 2)).containsExactly("3", "4");
            }
        }
    }

    @Test
    void multicastQueueDeclaredAsAnycastBecomesAnycast(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.restart(declaring("multicast"));
            try (var clients = new ProtocolTestClients(engine);
                    var session = clients.session(Protocol.CORE)) {
                session.createProducer(session.createTopic("orders")).send(session.createTextMessage("published"));
            }
            lines.clear();

            engine.restart(declaring("anycast"));

            assertThat(lines)
                    .filteredOn(line -> line.contains("orders"))
                    .singleElement()
                    .asString()
                    .startsWith("Changing queue orders from multicast to anycast");
            try (var clients = new ProtocolTestClients(engine)) {
                assertThat(clients.receive(Protocol.AMQP, "orders")).isEqualTo("published");
            }
        }
    }
}
