/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the links to other brokers configured in {@code broker.xml} stop on the old leader and resume on the new
 * one.
 */
class BrokerLinksTest {
    private static final String LINKS = """
            <connectors><connector name="far">tcp://127.0.0.1:%1$d</connector></connectors>
            <bridges>
              <bridge name="bridge">
                <queue-name>outbox</queue-name>
                <forwarding-address>inbox</forwarding-address>
                <retry-interval>100</retry-interval>
                <user>%2$s</user>
                <password>%3$s</password>
                <static-connectors><connector-ref>far</connector-ref></static-connectors>
              </bridge>
            </bridges>
            <federations>
              <federation name="federation" user="%2$s" password="%3$s">
                <upstream name="upstream">
                  <static-connectors><connector-ref>far</connector-ref></static-connectors>
                  <policy ref="shared"/>
                </upstream>
                <queue-policy name="shared"><include queue-match="shared" address-match="#"/></queue-policy>
              </federation>
            </federations>
            <broker-connections>
              <amqp-connection uri="tcp://127.0.0.1:%1$d" name="amqp" user="%2$s" password="%3$s" retry-interval="100">
                <sender address-match="sent"/>
                <receiver address-match="fetched"/>
              </amqp-connection>
            </broker-connections>
            <addresses>
              <address name="outbox"><anycast><queue name="outbox"/></anycast></address>
              <address name="shared"><anycast><queue name="shared"/></anycast></address>
              <address name="sent"><anycast><queue name="sent"/></anycast></address>
              <address name="fetched"><anycast><queue name="fetched"/></anycast></address>
            """;

    private static final String QUEUES = """
            <addresses>
              <address name="inbox"><anycast><queue name="inbox"/></anycast></address>
              <address name="shared"><anycast><queue name="shared"/></anycast></address>
              <address name="sent"><anycast><queue name="sent"/></anycast></address>
              <address name="fetched"><anycast><queue name="fetched"/></anycast></address>
            """;

    @Test
    void mirrorDoesNotHideADelayedMessageFromItsSource(@TempDir Path home) {
        var mirror = """
                <broker-connections>
                  <amqp-connection uri="tcp://127.0.0.1:%d" name="down"><mirror/></amqp-connection>
                </broker-connections>
                <addresses>""".formatted(FreePort.next());
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("<addresses>", mirror))) {
            engine.create();

            engine.sendTo("orders", "later", Duration.ofMinutes(10));

            assertThat(engine.counts("orders").delayed()).isEqualTo(1);
        }
    }

    @Test
    void bridgesFederationAndAmqpConnectionsFollowTheLeader(@TempDir Path nearHome, @TempDir Path farHome)
            throws Exception {
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = TestEngine.withBrokerXml(
                        nearHome,
                        file -> file.replace(
                                "<addresses>",
                                LINKS.formatted(
                                        far.port(),
                                        TestEngine.CREDENTIAL.secretId(),
                                        TestEngine.CREDENTIAL.secretKey())));
                var farClients = new ProtocolTestClients(far)) {
            exchange(near, far, farClients, "first leader");

            near.engine().abandon(Duration.ofSeconds(10));
            // Only the test's own client sessions should remain. Connections are not counted, because Artemis sometimes
            // leaves the socket of a closed bridge open.
            await().until(() -> far.engine().server().getSessions().size() == 2);
            far.sendTo("fetched", "for the next leader", Duration.ZERO);
            near.restart();

            assertThat(near.take("fetched", 1)).containsExactly("for the next leader");
            exchange(near, far, farClients, "next leader");
        }
    }

    private static void exchange(TestEngine near, TestEngine far, ProtocolTestClients farClients, String text)
            throws Exception {
        near.sendTo("outbox", text, Duration.ZERO);
        assertThat(far.take("inbox", 1)).containsExactly(text);
        near.sendTo("sent", text, Duration.ZERO);
        assertThat(far.take("sent", 1)).containsExactly(text);
        farClients.send(Protocol.CORE, "fetched", text);
        assertThat(near.take("fetched", 1)).containsExactly(text);
        farClients.send(Protocol.AMQP, "shared", text);
        try (var nearClients = new ProtocolTestClients(near)) {
            assertThat(nearClients.receive(Protocol.CORE, "shared")).isEqualTo(text);
        }
    }
}
