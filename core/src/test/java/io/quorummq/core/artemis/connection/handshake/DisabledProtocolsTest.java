/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that a client whose protocol the acceptor does not serve is disconnected, and that the log names the protocol.
 */
@Isolated("Log4j drops an appender that is added while another thread is still configuring it")
final class DisabledProtocolsTest {
    private static final String STOMP = "CONNECT\naccept-version:1.2\n\n\0";
    private static final String MQTT = "\20\15\0\4MQTT\4\2\0\0\0\1c";

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LogManager.getLogger(DisabledProtocols.class);
    private final AbstractAppender appender = new AbstractAppender("disabled", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            var line = event.getMessage().getFormattedMessage();
            if (line.contains("'limited'")) { // Other tests write to the same log.
                lines.add(line);
            }
        }
    };
    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.WARN);
        engine = TestEngine.withBrokerXml(home, xml -> xml.replace("name=\"all\"", "name=\"limited\""));
    }

    @AfterEach
    void stop() {
        engine.close();
        logger.removeAppender(appender);
    }

    /** Sends the bytes and returns what the broker sends until it closes the connection. */
    private String exchange(String bytes) throws IOException {
        try (var client = new RawProducer(engine)) {
            client.write(bytes);
            return client.read(1000);
        }
    }

    private CompletableFuture<WebSocket> connect(WebSocket.Builder builder) {
        return builder.buildAsync(URI.create("ws://127.0.0.1:" + engine.port()), new WebSocket.Listener() {});
    }

    @Test
    void eachProtocolIsLoggedOnce() throws IOException {
        for (var i = 0; i < 2; i++) {
            assertThat(exchange(STOMP)).startsWith("ERROR\nmessage:STOMP is not enabled");
            assertThat(exchange(MQTT)).isEmpty();
            assertThat(exchange("\0\0\1\0\1ActiveMQ")).isEmpty();
            assertThat(exchange("AMQP\0\0\11\1")).isEqualTo("AMQP\0\1\0\0");
        }

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains("uses STOMP", "add STOMP to the acceptor's protocols"),
                        line -> assertThat(line).contains("uses MQTT"),
                        line -> assertThat(line).contains("uses OPENWIRE"),
                        line -> assertThat(line).contains("uses AMQP 0-9-1", "needs an AMQP 1.0 library"));
    }

    @Test
    void webSocketClientsAreRecognizedBySubprotocolOrFirstFrame() {
        var http = HttpClient.newHttpClient();

        assertThatThrownBy(
                        () -> TestEngine.now(connect(http.newWebSocketBuilder().subprotocols("mqtt"))))
                .hasCauseInstanceOf(WebSocketHandshakeException.class);
        var unnamed = TestEngine.now(connect(http.newWebSocketBuilder()));
        var unused = unnamed.sendText(STOMP, true);

        await().atMost(Duration.ofSeconds(30)).until(() -> lines.size() == 2);
        unnamed.abort();
        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains("uses MQTT"),
                        line -> assertThat(line).contains("uses STOMP"));
        var amqp = TestEngine.now(connect(http.newWebSocketBuilder().subprotocols("mqtt", "amqp")));
        assertThat(amqp.getSubprotocol()).isEqualTo("amqp");
        amqp.abort();
    }
}
