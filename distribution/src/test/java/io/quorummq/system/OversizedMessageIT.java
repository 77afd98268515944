/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.config.Port;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.activemq.transport.stomp.StompConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node with a 256 MB heap rejects STOMP and MQTT messages of 50 MB, gives the reason, and keeps serving. */
@LongGroup.Limits
final class OversizedMessageIT {
    private static final int BODY_BYTES = 50 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static SingleNodeCluster node;

    @BeforeAll
    static void startNode(@TempDir Path directory) throws Exception {
        node = SingleNodeCluster.of(TestCluster.in(directory, "-Xmx256m"));
        node.configure("protocols=CORE,", "protocols=STOMP,MQTT,CORE,");
        node.start();
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"content-length:" + BODY_BYTES, "content-type:text/plain"})
    void stompClientGetsAnErrorThatNamesTheLimit(String header) throws Exception {
        var frame = "SEND\ndestination:large\nreceipt:1\n" + header + "\n\n" + "x".repeat(BODY_BYTES) + "\0";
        var stomp = new StompConnection();
        stomp.open("127.0.0.1", node.port(Port.CORE));
        try {
            stomp.connect(node.credential().secretId(), node.credential().secretKey());

            // The result of the write is ignored, because the node may close the connection before the frame ends.
            var unused = inBackground(() -> {
                stomp.sendFrame(frame);
                return null;
            });

            var response = stomp.receive(PATIENCE.toMillis());
            assertThat(response.getAction()).isEqualTo("ERROR");
            assertThat(response.getHeaders().get("message") + response.getBody())
                    .contains("A frame may have up to");
        } finally {
            stomp.close();
        }
        assertSmallMessageIsDelivered();
    }

    /** MQTT 3.1.1 has no way to tell a client the reason. Together, the messages are larger than the heap. */
    @Test
    void tenMqttClientsAreDisconnectedAndTheLogNamesTheLimit() throws Exception {
        var connect = encode(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_3_1_1)
                .cleanSession(true)
                .clientId("")
                .username(node.credential().secretId())
                .password(node.credential().secretKey().getBytes(UTF_8))
                .build());
        var publish = encode(MqttMessageBuilders.publish()
                .topicName("large/mqtt")
                .qos(MqttQoS.AT_LEAST_ONCE)
                .messageId(1)
                .payload(Unpooled.wrappedBuffer(new byte[BODY_BYTES]))
                .build());
        var outcomes = Stream.generate(() -> inBackground(() -> publishOnce(connect, publish)))
                .limit(10)
                .toList();

        await().atMost(PATIENCE).until(() -> outcomes.stream().allMatch(Future::isDone));

        for (var outcome : outcomes) {
            assertThat(outcome.get()).isEqualTo("disconnected");
        }
        await().atMost(PATIENCE).until(() -> node.output().contains("the packet is larger than"));
        assertSmallMessageIsDelivered();
    }

    /** Uses a plain socket, because a client library would copy the message for each connection. */
    private static String publishOnce(byte[] connect, byte[] publish) throws IOException {
        try (var socket = new Socket("127.0.0.1", node.port(Port.CORE))) {
            socket.getOutputStream().write(connect);
            assertThat(socket.getInputStream().readNBytes(4)).as("CONNACK").containsExactly(0x20, 2, 0, 0);
            try {
                socket.getOutputStream().write(publish);
                return socket.getInputStream().read() < 0 ? "disconnected" : "acknowledged";
            } catch (SocketException reset) {
                return "disconnected";
            }
        }
    }

    private static byte[] encode(MqttMessage packet) {
        var codec = new EmbeddedChannel(MqttEncoder.INSTANCE);
        codec.writeOutbound(packet);
        var bytes = ByteBufUtil.getBytes((ByteBuf) codec.outboundMessages().element());
        codec.finishAndReleaseAll();
        return bytes;
    }

    private static <T> Future<T> inBackground(Callable<T> call) {
        var task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    private static void assertSmallMessageIsDelivered() throws Exception {
        try (var connection = node.core();
                var session = connection.createSession()) {
            var queue = session.createQueue("large");
            session.createProducer(queue).send(session.createTextMessage("small"));

            var first = session.createConsumer(queue).receive(PATIENCE.toMillis());
            assertThat(first.getBody(String.class)).isEqualTo("small");
        }
    }
}
