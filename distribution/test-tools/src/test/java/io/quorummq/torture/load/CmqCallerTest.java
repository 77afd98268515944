/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.core.credential.Credential;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class CmqCallerTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

    private final SecureRandom random = new SecureRandom();

    @Test
    void idempotentCallSkipsANodeThatIsGone() throws Exception {
        var requests = new AtomicInteger();
        var running = HttpServer.create(ANY_PORT, 0);
        running.createContext("/", exchange -> {
            requests.incrementAndGet();
            var body = "{\"code\":0,\"message\":\"\",\"requestId\":\"1\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        running.start();

        try (var notListening = new Socket()) {
            notListening.bind(ANY_PORT);
            try (var gone = client(notListening.getLocalPort());
                    var next = client(running.getAddress().getPort())) {
                new CmqCaller(List.of(gone, next), 0).callIdempotent(cmq -> cmq.call("RewindQueue", Map.of()));
            }
        } finally {
            running.stop(0);
        }

        assertThat(requests).hasValue(1);
    }

    private CmqClient client(int port) {
        return new CmqClient(
                URI.create("http://127.0.0.1:" + port),
                Credential.generate(random),
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                random);
    }
}
