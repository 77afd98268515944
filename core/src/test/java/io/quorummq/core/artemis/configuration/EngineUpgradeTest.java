/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TcpProxy;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.ArtemisFields;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import org.apache.activemq.artemis.core.remoting.impl.netty.HttpAcceptorHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behavior that the defaults of Artemis 2.57 would change. */
@Timeout(60)
final class EngineUpgradeTest {
    @TempDir
    Path home;

    @Test
    void discoveryGroupDoesNotPreventTheStart() {
        var group = "<discovery-groups><discovery-group name='unused'><group-address>127.0.0.1</group-address>"
                + "<group-port>9</group-port></discovery-group></discovery-groups><acceptors>";
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("<acceptors>", group))) {
            assertThat(engine.server().getConfiguration().getDiscoveryGroupConfigurations())
                    .containsKey("unused");
        }
    }

    @Test
    void fullWildcardAddressDropsOnlyItsOwnCopy() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core()) {
            var settings = engine.server().getAddressSettingsRepository();
            settings.addMatch(
                    "a.#",
                    new AddressSettings()
                            .setMaxSizeBytes(1)
                            .setAddressFullMessagePolicy(AddressFullMessagePolicy.DROP));
            settings.addMatch("a.b", new AddressSettings().setMaxSizeBytes(1 << 20));
            var session = connection.createSession();
            session.createConsumer(session.createTopic("a.#"));
            var healthy = session.createConsumer(session.createTopic("a.b"));

            for (var i = 0; i < 5; i++) {
                session.createProducer(session.createTopic("a.b")).send(session.createTextMessage("m" + i));
                assertThat(healthy.receive(10_000).getBody(String.class)).isEqualTo("m" + i);
            }
        }
    }

    @Test
    void messagesOfALostConnectionWithAConfirmationWindowReturnAtOnce() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            engine.send("held");
            try (var proxy = new TcpProxy(engine.port())) {
                var lost = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + proxy.port()
                                + "?confirmationWindowSize=100000&connectionTTL=600000")
                        .createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
                lost.start();
                var session = lost.createSession(Session.CLIENT_ACKNOWLEDGE);
                assertThat(session.createConsumer(session.createQueue("orders")).receive(10_000))
                        .isNotNull();
            }

            assertThat(engine.take("orders", 1)).containsExactly("held");
        }
    }

    @Test
    void threadOfAnHttpTunnelEndsWithItsConnection() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port() + "?httpEnabled=true")) {
            var connection =
                    factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
            var served = engine.server()
                    .getRemotingService()
                    .getConnections()
                    .iterator()
                    .next();
            var tunnel = ((NettyConnection) served.getTransportConnection())
                    .getChannel()
                    .pipeline()
                    .get(HttpAcceptorHandler.class);
            var executor = (ExecutorService) ArtemisFields.HTTP_TUNNEL_EXECUTOR.get(tunnel);

            connection.close();

            await().until(executor::isTerminated);
        }
    }

    @Test
    void coreFrameMayExceed128Kilobytes() throws Exception {
        var text = "x".repeat(300_000);
        try (var engine = TestEngine.inMemory(home);
                var factory = new ActiveMQConnectionFactory(
                        "tcp://127.0.0.1:" + engine.port() + "?minLargeMessageSize=1000000");
                var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var queue = session.createQueue("large");
            session.createProducer(queue).send(session.createTextMessage(text));

            assertThat(session.createConsumer(queue).receive(10_000).getBody(String.class))
                    .isEqualTo(text);
        }
    }
}
