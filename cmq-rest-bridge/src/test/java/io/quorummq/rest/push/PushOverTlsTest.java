/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests pushes over TLS. The test sets the JVM-wide trust store, as an operator does with
 * {@code -Djavax.net.ssl.trustStore}.
 */
@Isolated
final class PushOverTlsTest {
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";
    private static final String PASSWORD = "secret";

    @TempDir
    Path directory;

    @Test
    void endpointNeedsTrustedCertificateThatMatchesItsHost() throws Exception {
        var keyStore = keyStore();
        var answer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(ISO_8859_1);
        try (var endpoint = new RawEndpoint(
                        context(keyStore)
                                .getServerSocketFactory()
                                .createServerSocket(0, 50, InetAddress.getLoopbackAddress()),
                        (request, out) -> out.write(answer));
                var proxy = new LoopbackProxy(endpoint)) {
            assertThatThrownBy(() -> post(endpoint, "127.0.0.1", "")).hasCauseInstanceOf(SSLException.class);
            System.setProperty(TRUST_STORE, keyStore.toString());
            System.setProperty(TRUST_STORE + "Password", PASSWORD);
            try {
                assertThat(post(endpoint, "127.0.0.1", "")).isEqualTo(200);
                assertThatThrownBy(() -> post(endpoint, "localhost", "")).hasCauseInstanceOf(SSLException.class);

                // The tunnel leads to 127.0.0.1 in both cases, but the certificate must match the host name in the URL.
                var proxyUrl = "http://" + proxy.authority();
                assertThat(post(endpoint, "shop.test", proxyUrl)).isEqualTo(200);
                assertThatThrownBy(() -> post(endpoint, "other.test", proxyUrl)).hasCauseInstanceOf(SSLException.class);
                assertThat(proxy.requests).hasSize(2).allMatch(request -> request.startsWith("CONNECT 127.0.0.1:"));
            } finally {
                System.clearProperty(TRUST_STORE);
                System.clearProperty(TRUST_STORE + "Password");
            }
            assertThat(endpoint.requests).hasSize(2);
        }
    }

    private static int post(RawEndpoint endpoint, String host, String proxy) {
        var uri = URI.create("https://" + host + ":" + endpoint.uri("/").getPort() + "/");
        try (var client =
                PushTestData.loopbackClient(Map.of("push-allowed-networks", "127.0.0.1", "push-proxy", proxy))) {
            return client.post("a", uri, PushTestData.request(), Duration.ofSeconds(15))
                    .join()
                    .status();
        }
    }

    private static SSLContext context(Path keyStore) throws Exception {
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    /** Creates a key store with keytool, because the JDK has no API for generating certificates. */
    private Path keyStore() throws Exception {
        var file = directory.resolve("server.p12");
        var made = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "server",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=endpoint",
                        "-ext",
                        "SAN=IP:127.0.0.1,DNS:shop.test",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .start();
        assertThat(made.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return file;
    }
}
