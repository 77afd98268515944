/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.TestEngine;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an acceptor without {@code stompPrefixes} names queues as release 0.5.0 does while that can still lead. */
final class StompPrefixLevelTest {
    @Test
    void namesStayLiteralUntilTheLevelRises(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("CORE,AMQP", "CORE,AMQP,STOMP"))) {
            engine.featureLevel(FeatureLevel.STOMP_PREFIXES - 1);
            send(engine, "/queue/early");

            engine.featureLevel(FeatureLevel.STOMP_PREFIXES);
            send(engine, "/queue/early");
            send(engine, "/queue/late");

            assertThat(engine.server().locateQueue("early")).isNull();
            assertThat(engine.server().locateQueue("/queue/early")).isNotNull();
            assertThat(engine.server().locateQueue("late")).isNotNull();
        }
    }

    private static void send(TestEngine engine, String destination) throws IOException {
        try (var socket = new Socket("127.0.0.1", engine.port())) {
            socket.setSoTimeout(20_000);
            var frames =
                    "CONNECT\naccept-version:1.2\nhost:mq\nlogin:%s\npasscode:%s\n\n\0SEND\ndestination:%s\n\nwork\0"
                            .formatted(CREDENTIAL.secretId(), CREDENTIAL.secretKey(), destination);
            socket.getOutputStream().write((frames + "DISCONNECT\nreceipt:1\n\n\0").getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .doesNotContain("ERROR");
        }
    }
}
