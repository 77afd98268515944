/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every message sent to a queue is stored, and that consumers see the delivery mode that it was sent with.
 */
class DeliveryModeTest {
    private static final List<Protocol> JMS_PROTOCOLS = List.of(Protocol.CORE, Protocol.AMQP);
    private static final String LARGE = "x".repeat(200_000);

    private static void send(ProtocolTestClients clients, Protocol from, String queue, String text, int mode)
            throws Exception {
        clients.send(
                from, queue, session -> session.createTextMessage(text), producer -> producer.setDeliveryMode(mode));
    }

    /**
     * Returns the bodies to test. Large messages are skipped from AMQP to AMQP, because AMQP consumers always see those
     * as durable.
     */
    private static List<String> texts(Protocol from, Protocol to) {
        return from == Protocol.AMQP && to == Protocol.AMQP ? List.of("small") : List.of("small", LARGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersSeeOriginalDeliveryMode(boolean isPaging, @TempDir Path home) throws Exception {
        try (var engine = isPaging ? TestEngine.paging(home) : TestEngine.inMemory(home)) {
            try (var clients = new ProtocolTestClients(engine)) {
                for (var from : JMS_PROTOCOLS) {
                    for (var to : JMS_PROTOCOLS) {
                        for (var text : texts(from, to)) {
                            send(clients, from, from + "-" + to, text, DeliveryMode.NON_PERSISTENT);
                            send(clients, from, from + "-" + to, text, DeliveryMode.PERSISTENT);
                        }
                    }
                }
            }
            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                for (var from : JMS_PROTOCOLS) {
                    for (var to : JMS_PROTOCOLS) {
                        for (var text : texts(from, to)) {
                            for (var mode : List.of(DeliveryMode.NON_PERSISTENT, DeliveryMode.PERSISTENT)) {
                                var received = clients.receiveJms(to, from + "-" + to, Message.class);
                                assertThat(received.getBody(String.class)).isEqualTo(text);
                                assertThat(received.getJMSDeliveryMode())
                                        .as("%s to %s, %s characters", from, to, text.length())
                                        .isEqualTo(mode);
                            }
                        }
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void selectorsMatchOriginalDeliveryMode(Protocol protocol, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var clients = new ProtocolTestClients(engine)) {
            for (var from : JMS_PROTOCOLS) {
                send(clients, from, "modes", from + " fleeting", DeliveryMode.NON_PERSISTENT);
                send(clients, from, "modes", from + " kept", DeliveryMode.PERSISTENT);
            }

            assertThat(selected(clients, protocol, "JMSDeliveryMode = 'NON_PERSISTENT' AND JMSPriority = 4"))
                    .containsExactly("CORE fleeting", "AMQP fleeting");
            assertThat(selected(clients, protocol, "JMSDeliveryMode <> 'PERSISTENT'"))
                    .containsExactly("CORE fleeting", "AMQP fleeting");
            assertThat(selected(clients, protocol, "NOT JMSDeliveryMode='NON_PERSISTENT'"))
                    .containsExactly("CORE kept", "AMQP kept");
        }
    }

    private static List<String> selected(ProtocolTestClients clients, Protocol protocol, String selector)
            throws Exception {
        var texts = new ArrayList<String>();
        try (var session = clients.session(protocol);
                var browser = session.createBrowser(session.createQueue("modes"), selector)) {
            for (var message : Collections.list((Enumeration<?>) browser.getEnumeration())) {
                texts.add(((Message) message).getBody(String.class));
            }
        }
        return texts;
    }
}
