/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.jms.QuorumMqConnectionFactory;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS for CMQ, AMQP and Core as described in docs/security/tls.md, with a self-signed certificate. */
@Timeout(90)
final class TlsIT {
    private static final String PASSWORD = "changeit1";
    private static final long SOON = 10_000;

    private static Path directory;
    private static Path keyStore;
    private static int httpsPort;
    private static int tlsPort;
    private static SingleNodeCluster node;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        keyStore = TestKeyStore.create(directory, PASSWORD);
        httpsPort = freePort();
        tlsPort = freePort();
        var acceptor = "<acceptor name=\"tls\">tcp://127.0.0.1:" + tlsPort + "?protocols=CORE,AMQP;sslEnabled=true;"
                + "keyStorePath=" + keyStore + ";keyStorePassword=" + PASSWORD + "</acceptor>";
        node = SingleNodeCluster.in(directory);
        node.configure("</acceptors>", acceptor + "</acceptors>");
        node.configure(
                "(<broker-plugin class-name=\"io.quorummq.rest.CmqBridge\">)",
                "$1" + property("https-port", Integer.toString(httpsPort))
                        + property("key-store", keyStore.toString())
                        + property("key-store-password", PASSWORD));
        node.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void publishedSdkWorksOverHttps() throws Exception {
        try (var cmq = node.cmq()) {
            cmq.createQueue("replies", Map.of()).get(SOON, TimeUnit.MILLISECONDS);
            cmq.sendMessage("replies", "to the SDK", Duration.ZERO).get(SOON, TimeUnit.MILLISECONDS);
            var program = ExternalClientProgram.compiled("cmq-sdk", directory);

            var outcome = program.run(
                    List.of("-Djavax.net.ssl.trustStore=" + keyStore, "-Djavax.net.ssl.trustStorePassword=" + PASSWORD),
                    "SdkOverTls",
                    "https://localhost:" + httpsPort,
                    node.credential().secretId(),
                    node.credential().secretKey(),
                    "by the SDK",
                    "requests",
                    "replies");

            assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
            assertThat(outcome.out()).contains("received to the SDK");
            var sent = cmq.receiveMessage("requests", Duration.ZERO).get(SOON, TimeUnit.MILLISECONDS);
            assertThat(sent)
                    .hasValueSatisfying(message -> assertThat(message.body()).isEqualTo("by the SDK"));
        }
    }

    @Test
    void sdkRejectsUntrustedCertificate() throws Exception {
        var program = ExternalClientProgram.compiled("cmq-sdk", directory);

        var outcome = program.run(
                List.of(),
                "SdkOverTls",
                "https://localhost:" + httpsPort,
                node.credential().secretId(),
                node.credential().secretKey(),
                "never sent",
                "untrusted",
                "untrusted");

        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err()).contains("SSLHandshakeException");
    }

    @Test
    void allJmsClientsWorkOverTls() throws Exception {
        var trust = "transport.trustStoreLocation=" + keyStore + "&transport.trustStorePassword=" + PASSWORD;
        assertSharesQueueWithCmq("by-qpid", new JmsConnectionFactory("amqps://localhost:" + tlsPort + "?" + trust));
        assertSharesQueueWithCmq(
                "by-adapter", new QuorumMqConnectionFactory("quorummqs://localhost:" + tlsPort + "?" + trust));
        try (var core = new ActiveMQConnectionFactory("tcp://localhost:" + tlsPort + "?sslEnabled=true&trustStorePath="
                + keyStore + "&trustStorePassword=" + PASSWORD)) {
            assertSharesQueueWithCmq("by-core", core);
        }
    }

    @Test
    void jmsClientRejectsUntrustedCertificate() throws Exception {
        var wary = new JmsConnectionFactory("amqps://localhost:" + tlsPort);
        assertThatThrownBy(() -> {
                    var connection = wary.createConnection(
                            node.credential().secretId(), node.credential().secretKey());
                    connection.close();
                })
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("certification path");
    }

    private static void assertSharesQueueWithCmq(String queue, ConnectionFactory factory) throws Exception {
        try (var connection = factory.createConnection(
                        node.credential().secretId(), node.credential().secretKey());
                var session = connection.createSession();
                var producer = session.createProducer(session.createQueue(queue));
                var cmq = node.cmq()) {
            producer.send(session.createTextMessage("over TLS"));
            assertThat(cmq.receiveMessage(queue, Duration.ZERO).get(SOON, TimeUnit.MILLISECONDS))
                    .hasValueSatisfying(message -> assertThat(message.body()).isEqualTo("over TLS"));
            var listed = cmq.call("DescribeConnections", Map.of()).get(SOON, TimeUnit.MILLISECONDS);
            assertThat(listed.objects("connectionList")).extracting("tls").containsOnly(1);
        }
    }

    private static String property(String key, String value) {
        return "<property key=\"" + key + "\" value=\"" + value + "\"/>";
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
