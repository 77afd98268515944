/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
final class EarlyConnectionAcceptorTest {
    private static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};

    @TempDir
    Path home;

    @Test
    void earlyClientIsServedOnSameConnection() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var early = new EarlyConnectionAcceptor()) {
            var server = engine.engine().server();
            var acceptor = server.getConfiguration().getAcceptorConfigurations().stream()
                    .filter(one -> one.getParams().containsKey("port"))
                    .findFirst()
                    .orElseThrow();
            try (var client = clientOf(early, acceptor.getName())) {
                client.getOutputStream().write(SASL_HEADER);

                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    early.transferTo(server.getRemotingService());
                    return client.getInputStream().available() > 0;
                });

                assertThat(client.getInputStream().readNBytes(SASL_HEADER.length))
                        .isEqualTo(SASL_HEADER);
            }
        }
    }

    @Test
    void earlyClientIsDisconnectedWhenEngineDoesNotStart() throws Exception {
        var early = new EarlyConnectionAcceptor();
        try (var client = clientOf(early, "amqp")) {
            early.close();

            assertThatThrownBy(() -> new DataInputStream(client.getInputStream()).readByte())
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    private static Socket clientOf(EarlyConnectionAcceptor early, String acceptor) throws IOException {
        var port = FreePort.next();
        early.listen(List.of(new TransportConfiguration(
                NettyAcceptorFactory.class.getName(), Map.of("host", "127.0.0.1", "port", port), acceptor)));
        var client = new Socket("127.0.0.1", port);
        client.setSoTimeout(60_000);
        return client;
    }
}
