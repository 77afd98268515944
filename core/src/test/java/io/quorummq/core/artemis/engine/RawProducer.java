/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/** A STOMP or MQTT client that writes its frames byte by byte. */
public final class RawProducer implements AutoCloseable {
    private static final String USER = TestEngine.CREDENTIAL.secretId();
    private static final String PASSWORD = TestEngine.CREDENTIAL.secretKey();

    private final Socket socket;

    public RawProducer(TestEngine engine) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), engine.port());
        socket.setSoTimeout(30_000);
    }

    /** Returns the text of a {@code broker.xml} with STOMP and MQTT enabled on its acceptor. */
    public static String withProtocols(String xml) {
        return xml.replace("protocols=CORE,AMQP", "protocols=CORE,AMQP,STOMP,MQTT");
    }

    public static RawProducer stomp(TestEngine engine) throws IOException {
        var client = new RawProducer(engine);
        client.write(
                "CONNECT\naccept-version:1.2\nhost:localhost\nlogin:" + USER + "\npasscode:" + PASSWORD + "\n\n\0");
        assertThat(client.readStompFrame()).startsWith("CONNECTED");
        assertThat(client.read(1)).isEqualTo("\n");
        return client;
    }

    public static RawProducer mqtt(TestEngine engine, String clientId) throws IOException {
        var client = new RawProducer(engine);
        client.write(mqttPacket(0x10, text("MQTT") + "\4\u00c2\0\74" + text(clientId) + text(USER) + text(PASSWORD)));
        assertThat(client.read(4)).isEqualTo(" \2\0\0");
        return client;
    }

    public static String stompSend(String queue, String body) {
        return "SEND\ndestination:" + queue + "\nreceipt:1\ncontent-length:" + body.length() + "\n\n" + body + "\0";
    }

    public static String mqttPublish(String topic, int qos, String body) {
        return mqttPacket(0x30 | qos << 1, text(topic) + (qos > 0 ? "\0\1" : "") + body);
    }

    private static String mqttPacket(int type, String content) {
        var packet = new StringBuilder().append((char) type);
        var length = content.length();
        for (; length > 127; length >>= 7) {
            packet.append((char) (length & 127 | 128));
        }
        return packet.append((char) length).append(content).toString();
    }

    private static String text(String text) {
        return "\0" + (char) text.length() + text;
    }

    public void write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }

    /** Reads the given number of bytes, or fewer if the broker closes the connection. */
    public String read(int bytes) throws IOException {
        return new String(socket.getInputStream().readNBytes(bytes), ISO_8859_1);
    }

    public String readStompFrame() throws IOException {
        var frame = new StringBuilder();
        for (var next = read(1); !next.isEmpty() && !next.equals("\0"); next = read(1)) {
            frame.append(next);
        }
        return frame.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
