/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.NestedAmqp.hex;
import static io.quorummq.core.artemis.engine.NestedAmqp.join;
import static io.quorummq.core.artemis.engine.NestedAmqp.mapSection;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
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
            assertThat(engine.engine().server().getConfiguration().getDiscoveryGroupConfigurations())
                    .containsKey("unused");
        }
    }

    @Test
    void fullWildcardAddressDropsOnlyItsOwnCopy() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core()) {
            var settings = engine.engine().server().getAddressSettingsRepository();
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
            var served = engine.engine()
                    .server()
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

    /** Proton 0.35 does not decode such an annotation, so it is written directly into the journal. */
    @Test
    void storedAnnotationWithSeveralDescriptorsKeepsItsMessageAndBlocksNoOther() throws Exception {
        assumeTrue(TestEngine.usesLocalStorage());
        var placeholder = hex("a0050102030405");
        var encoded = join(
                hex("005370c0020141"),
                mapSection(NestedAmqp.ANNOTATIONS, placeholder),
                hex(NestedAmqp.VALUE + "a1026f6b"));
        try (var engine = TestEngine.inMemory(home)) {
            var protocols = List.of(Protocol.AMQP, Protocol.CORE);
            for (var protocol : protocols) {
                engine.create(protocol.name(), QueueAttributes.DEFAULT);
                PoisonMessageTest.sendAccepted(engine, protocol.name(), List.of(encoded));
                engine.sendTo(protocol.name(), "next", Duration.ZERO);
            }

            engine.restart(() -> replaceInJournal(placeholder, NestedAmqp.DESCRIBED.of(2)));

            for (var protocol : protocols) {
                try (var clients = new ProtocolTestClients(engine)) {
                    assertThat(clients.receive(protocol, protocol.name())).isEqualTo("next");
                }
            }
            engine.restart();
            assertThat(Stream.of("AMQP", "CORE", "DLQ")
                            .mapToLong(queue -> engine.gate(queue).getMessageCount())
                            .sum())
                    .isEqualTo(2);
        }
    }

    private void replaceInJournal(byte[] old, byte[] replacement) {
        try (var files = Files.walk(home)) {
            for (var file :
                    files.filter(path -> path.toString().endsWith(".amq")).toList()) {
                var text = Files.readString(file, ISO_8859_1);
                Files.writeString(
                        file,
                        text.replace(new String(old, ISO_8859_1), new String(replacement, ISO_8859_1)),
                        ISO_8859_1);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
