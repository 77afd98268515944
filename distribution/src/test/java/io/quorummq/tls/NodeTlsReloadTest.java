/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.tls;

import static io.quorummq.tls.TestAuthority.PASSWORD;
import static io.quorummq.tls.TestAuthority.inDays;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.Port;
import io.quorummq.core.ConfigurationException;
import io.quorummq.queues.TestNode;
import io.quorummq.tls.TestAuthority.Identity;
import jakarta.jms.JMSContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every TLS port of a running node follows its key store. */
@Tag("slow")
final class NodeTlsReloadTest {
    private final TestAuthority authority = new TestAuthority("authority");

    NodeTlsReloadTest() throws Exception {}

    @Test
    void everyPortRejectsBrokenKeyStoreAndTakesGoodOne(@TempDir Path directory) throws Exception {
        var expiring = authority.issue("EC", inDays(-1), inDays(10));
        var store = Files.write(directory.resolve("s.p12"), expiring.keyStore());
        try (var node = new TestNode(directory, xml -> withTls(xml, store));
                var jms = connectJms(authority.client(), node.port(Port.AMQP));
                var api = TestAuthority.connect(
                        authority.client(), node.cmqEndpoints().get(1).getPort());
                var console = TestAuthority.connect(
                        authority.client(), node.consoleUrl().getPort())) {
            var ports = List.of(api.getPort(), console.getPort(), node.port(Port.AMQP));
            var orders = jms.createQueue("orders");
            jms.createProducer().send(orders, "before");
            assertThat(status(node))
                    .contains("warning: the certificate of acceptor 'amqp' on n1 expires on")
                    .contains("warning: the certificate of the CMQ HTTPS port on n1 expires on")
                    .contains("warning: the certificate of the admin HTTPS port on n1 expires on");

            Files.write(store, authority.trustStore());
            awaitUsing(
                    List.of(api, console),
                    () -> assertThat(status(node))
                            .contains("warning: n1: acceptor 'amqp': cannot use keyStorePath " + store)
                            .contains("warning: n1: the CMQ HTTPS port: key store " + store + ": it has no private key")
                            .contains("warning: n1: the admin HTTPS port: key store " + store
                                    + ": it has no private key"));
            assertThat(metrics(node))
                    .contains("quorummq_tls_reload_failed{listener=\"cmq\"} 1.0")
                    .contains("quorummq_tls_certificate_days{listener=\"admin\"} 9.9");
            assertPresent(ports, expiring);

            var renewed = authority.issue();
            Files.write(store, renewed.keyStore());
            awaitUsing(
                    List.of(api, console), () -> assertThat(status(node)).doesNotContain("certificate", "key store"));
            assertPresent(ports, renewed);
            assertThat(jms.createConsumer(orders).receiveBody(String.class, 60_000))
                    .isEqualTo("before");
            assertThat(metrics(node)).contains("quorummq_tls_reload_failed{listener=\"cmq\"} 0.0");
        }
    }

    @Test
    void singleNodeDoesNotStartWithUnusableKeyStore(@TempDir Path directory) throws Exception {
        var store = Files.write(directory.resolve("s.p12"), authority.issue().keyStore("server", "otherSecret"));

        assertThatThrownBy(() -> new TestNode(directory, xml -> withTlsAcceptor(xml, store)).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageEndingWith(
                        "acceptor 'amqp': cannot load keyStorePath %s: keystore password was incorrect", store);
    }

    static String withTlsAcceptor(String xml, Path store) {
        return xml.replace(
                "protocols=AMQP",
                "sslEnabled=true;keyStorePath=" + store + ";keyStorePassword=" + PASSWORD + ";protocols=AMQP");
    }

    static JMSContext connectJms(SSLContext client, int port) {
        var factory = new JmsConnectionFactory("amqps://127.0.0.1:" + port);
        factory.setSslContext(client);
        return factory.createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
    }

    private static String withTls(String xml, Path store) {
        var https = "<property key='https-port' value='0'/><property key='key-store' value='" + store
                + "'/><property key='key-store-password' value='" + PASSWORD + "'/>";
        return withTlsAcceptor(xml, store)
                .replace("CmqBridge\">", "CmqBridge\">" + https)
                .replace("${quorummq.admin.https.port:}", "0")
                .replace("${quorummq.admin.key.store:}", store.toString())
                .replace("${quorummq.admin.key.store.password:}", PASSWORD);
    }

    /** Waits for a condition, and fails if one of the open connections stops serving requests. */
    private static void awaitUsing(List<Socket> open, ThrowingRunnable condition) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> {
                    try {
                        condition.run();
                    } finally {
                        for (var socket : open) {
                            requireResponse(socket);
                        }
                    }
                });
    }

    private static void requireResponse(Socket socket) throws IOException {
        socket.getOutputStream().write("HEAD /health/live HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(UTF_8));
        var head = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
        if (head.isEmpty()) {
            throw new IOException("the node closed the connection to port " + socket.getPort());
        }
    }

    private void assertPresent(List<Integer> ports, Identity expected) throws Exception {
        for (var port : ports) {
            assertThat(authority.presentedAt(port)).isEqualTo(expected.certificate());
        }
    }

    private static String status(TestNode node) {
        var status = InProcessCommand.run(node.home(), "cluster", "status").output();
        assertThat(status).contains(" leader ");
        return status;
    }

    private static String metrics(TestNode node) throws IOException {
        var url = URI.create("http://127.0.0.1:" + node.port(Port.ADMIN) + "/metrics")
                .toURL();
        try (var body = url.openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }
}
