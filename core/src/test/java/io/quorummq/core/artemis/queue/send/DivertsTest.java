/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.transformer.Transformer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the diverts in {@code broker.xml} apply to messages of all protocols, including delayed ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DivertsTest {
    private static final Duration FAR = Duration.ofMinutes(10);

    private static final String DIVERTS = """
            <diverts>
              <divert name="copy">
                <address>orders</address>
                <forwarding-address>audit</forwarding-address>
              </divert>
              <divert name="all">
                <address>old</address>
                <forwarding-address>new</forwarding-address>
                <exclusive>true</exclusive>
              </divert>
              <divert name="some">
                <address>mixed</address>
                <forwarding-address>europe</forwarding-address>
                <filter string="region='eu'"/>
                <exclusive>true</exclusive>
                <transformer-class-name>%s</transformer-class-name>
              </divert>
              <divert name="wild">
                <address>shop.#</address>
                <forwarding-address>shops</forwarding-address>
              </divert>
            </diverts>
            <addresses>
              <address name="orders"><anycast><queue name="orders"/></anycast></address>
              <address name="audit"><anycast><queue name="audit"/></anycast></address>
              <address name="old"><anycast><queue name="old"/></anycast></address>
              <address name="new"><anycast><queue name="new"/></anycast></address>
              <address name="mixed"><anycast><queue name="mixed"/></anycast></address>
              <address name="europe"><anycast><queue name="europe"/></anycast></address>
              <address name="shops"><anycast><queue name="shops"/></anycast></address>
            """.formatted(MarkingTransformer.class.getName());

    private TestEngine engine;
    private ProtocolTestClients clients;

    /** A transformer that marks each message that it processes. */
    public static final class MarkingTransformer implements Transformer {
        @Override
        public Message transform(Message message) {
            return message.putStringProperty("seen", "yes");
        }
    }

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.withBrokerXml(home, file -> file.replace("<addresses>", DIVERTS));
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    @Test
    void divertedCopyIsIndependentMessageAndNotDeadLetter() throws Exception {
        for (var protocol : Protocol.values()) {
            clients.send(protocol, "orders", protocol.name());
        }
        engine.sendTo("orders", "soon", Duration.ofMillis(300));
        engine.sendTo("orders", "later", FAR);

        assertThat(engine.take("orders", 4)).containsExactly("CMQ", "CORE", "AMQP", "soon");
        assertThat(clients.receiveCmq("audit").deadLetter()).isEmpty();
        assertThat(engine.take("audit", 3)).containsExactly("CORE", "AMQP", "soon");
        assertThat(engine.counts("orders").delayed()).isEqualTo(1);
        assertThat(engine.counts("audit").delayed()).isEqualTo(1);
    }

    @Test
    void sendToExclusivelyDivertedAddressSucceeds() throws Exception {
        for (var protocol : Protocol.values()) {
            clients.send(protocol, "old", protocol.name());
        }
        engine.sendTo("old", "later", FAR);

        assertThat(engine.take("new", 3)).containsExactly("CMQ", "CORE", "AMQP");
        assertThat(engine.counts("new").delayed()).isEqualTo(1);
        assertThat(engine.gate("old").getMessageCount()).isZero();
    }

    @Test
    void divertAppliesFilterAndTransformer() throws Exception {
        for (var region : new String[] {"eu", "us"}) {
            clients.send(Protocol.AMQP, "mixed", session -> {
                var message = session.createTextMessage(region);
                message.setStringProperty("region", region);
                return message;
            });
        }
        clients.send(Protocol.CMQ, "mixed", "nowhere");

        assertThat(engine.take("mixed", 2)).containsExactly("us", "nowhere");
        var diverted = clients.receiveJms(Protocol.CORE, "europe", jakarta.jms.TextMessage.class);
        assertThat(diverted.getText()).isEqualTo("eu");
        assertThat(diverted.getStringProperty("seen")).isEqualTo("yes");
    }

    @Test
    void wildcardsMatchNestedAddresses() throws Exception {
        try (var session = clients.session(Protocol.AMQP);
                var all = session.createConsumer(session.createTopic("news.#"))) {
            clients.send(Protocol.CORE, "shop.hats", "hat");
            clients.send(Protocol.AMQP, "shop.hats.red", "red hat");
            var topics = clients.session(Protocol.CORE);
            topics.createProducer(topics.createTopic("news.eu")).send(topics.createTextMessage("new"));
            topics.close();

            assertThat(engine.take("shops", 2)).containsExactly("hat", "red hat");
            assertThat(all.receive(10_000).getBody(String.class)).isEqualTo("new");
        }
    }
}
