/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.FailedLoginPacer;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSSecurityException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.openmbean.CompositeData;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.management.ManagementHelper;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateQueueMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionResponseMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client can do without a login, including the subjects of Artemis' security advisories. */
@Timeout(60)
final class BeforeLoginTest {
    private static final String ID = TestEngine.CREDENTIAL.secretId();
    private static final String KEY = TestEngine.CREDENTIAL.secretKey();

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONNECT\ncontent-length:15000000\n\n",
                "ARTEMIS\0\177\0\0",
                "\020\377\377\177\0\4MQTT\4\002\0\074\377\377"
            })
    void largeFrameClosesTheConnection(String start) throws Exception {
        try (var engine = TestEngine.withLimits(home);
                var client = new GatewayClient(engine.port())) {
            client.write(start);

            assertThatThrownBy(() -> {
                        for (var i = 0; i < 2_000; i++) {
                            client.write("x".repeat(1_000));
                        }
                        client.socket().getInputStream().readAllBytes();
                        throw new EOFException();
                    })
                    .isInstanceOfAny(SocketException.class, EOFException.class);
        }
    }

    @Test
    void largeMessageMayFollowTheLoginWithoutWaitingForIt() throws Exception {
        try (var engine = TestEngine.withLimits(home);
                var client = new GatewayClient(engine.port())) {
            client.write(GatewayClient.CONNECT + "SEND\ndestination:big\nreceipt:1\n\n" + "x".repeat(500_000) + "\0");

            client.requireConnected();
            assertThat(client.read()).contains("RECEIPT");
        }
    }

    @Test
    void repeatedFailuresAreAnsweredLateAndValidLoginsAreNot() throws Exception {
        var wrong = GatewayClient.CONNECT.replace(KEY, "wrong");
        try (var engine = TestEngine.withLimits(home)) {
            for (var i = 0; i < FailedLoginPacer.PROMPT_FAILURES_MAX; i++) {
                try (var client = new GatewayClient(engine.port())) {
                    assertThat(client.write(wrong).read()).startsWith("ERROR");
                }
            }

            for (var factory : List.<ConnectionFactory>of(
                    new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port()),
                    new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port() + "?amqp.saslMechanisms=PLAIN"),
                    new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port()))) {
                var start = System.nanoTime();
                assertThatThrownBy(() -> factory.createConnection(ID, "wrong").start())
                        .isInstanceOf(JMSSecurityException.class);
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(FailedLoginPacer.DELAY);
                factory.createConnection(ID, KEY).close();
            }
            try (var client = new GatewayClient(engine.port())) {
                assertThat(client.write(wrong).read()).startsWith("ERROR");
                client.requireClosed();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"XOAUTH2 | user=%s", "OAUTHBEARER | n,a=%s,"})
    void repeatedFailuresOfATokenMechanismAreAnsweredLate(String mechanism, String user) throws Exception {
        var response = user.formatted(ID) + "\1auth=Bearer %s\1\1";
        try (var engine =
                TestEngine.withBrokerXml(home, xml -> xml.replace("CORE,AMQP", "AMQP;saslMechanisms=" + mechanism))) {
            for (var i = 0; i < FailedLoginPacer.PROMPT_FAILURES_MAX; i++) {
                saslResponse(engine, mechanism, response.formatted("wrong"));
            }
            var start = System.nanoTime();
            saslResponse(engine, mechanism, response.formatted("wrong"));

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(FailedLoginPacer.DELAY);
            assertThat(saslResponse(engine, mechanism, response.formatted(KEY))).endsWith(0x50, 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "AKIDengine, 0", "AKIDother, 1"})
    void plainLoginCannotClaimAnotherUser(String authorizationId, int outcome) throws Exception {
        try (var engine = TestEngine.withLimits(home)) {
            assertThat(saslResponse(engine, "PLAIN", authorizationId + "\0" + ID + "\0" + KEY))
                    .endsWith(0x50, outcome);
        }
    }

    /** Returns the frame with which the engine responds to {@code sasl-init}. */
    private static byte[] saslResponse(TestEngine engine, String mechanism, String response) throws IOException {
        var fields = "\2\243" + (char) mechanism.length() + mechanism + "\240" + (char) response.length() + response;
        var init = "\0\123\101\300" + (char) fields.length() + fields;
        try (var client = new GatewayClient(engine.port())) {
            var input =
                    new DataInputStream(client.write("AMQP\3\1\0\0").socket().getInputStream());
            input.skipNBytes(8);
            input.skipNBytes(input.readInt() - 4);

            client.write("\0\0\0" + (char) (8 + init.length()) + "\2\1\0\0" + init);

            return input.readNBytes(input.readInt() - 4);
        }
    }

    /** CVE-2026-57967, CVE-2026-49362 and CVE-2026-49363. */
    @Test
    void coreClientGetsNoSessionQueueOrAddressOfTheBroker() throws Exception {
        var connectors = new CopyOnWriteArrayList<Pair<TransportConfiguration, TransportConfiguration>>();
        Interceptor topologies = (packet, connection) -> {
            if (packet instanceof ClusterTopologyChangeMessage topology) {
                connectors.add(
                        new Pair<>(topology.getPair().getA(), topology.getPair().getB()));
            }
            return true;
        };
        try (var engine = TestEngine.withLimits(home);
                var locator = ActiveMQClient.createServerLocator(
                                "tcp://127.0.0.1:" + engine.port() + "?confirmationWindowSize=1000000")
                        .addIncomingInterceptor(topologies);
                var owner = locator.createSessionFactory();
                var session = owner.createSession(ID, KEY, false, true, true, false, 0);
                var stranger = locator.createSessionFactory()) {
            var channel = ((CoreRemotingConnection) stranger.getConnection())
                    .getChannel(ChannelImpl.CHANNEL_ID.SESSION.id, -1);
            var name = SimpleString.of("intruded");

            channel.send(new CreateQueueMessage(name, name, null, true, false, false));
            var response = channel.sendBlocking(
                    new ReattachSessionMessage(((ClientSessionInternal) session).getName(), 0),
                    PacketImpl.REATTACH_SESSION_RESP);

            assertThat(((ReattachSessionResponseMessage) response).isReattached())
                    .isFalse();
            assertThat(session.queueQuery(name).isExists()).isFalse();
            assertThat(connectors).containsOnly(new Pair<>(null, null));
        }
    }

    /** CVE-2026-57822. */
    @Test
    void managementParametersAreNotDeserialized() {
        var request = new CoreMessage().initBuffer(200);
        request.getBodyBuffer()
                .writeNullableSimpleString(SimpleString.of("[{\"" + CompositeData.class.getName() + "\": []}]"));

        assertThatThrownBy(() -> ManagementHelper.retrieveOperationParameters(request))
                .hasMessageContaining("erializ");
    }
}
