/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.credential.Credential;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.UUID;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateQueueMessage_V2;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.Ping;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionConsumerFlowCreditMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.utils.VersionLoader;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Receiver;
import org.apache.qpid.proton.engine.Transport;
import org.jspecify.annotations.Nullable;

/** A consumer on a bare socket that asks for any number of messages, and then reads only when a test tells it to. */
final class StalledClient implements AutoCloseable {
    private static final int CREDIT = 30_000;
    private static final int CORE_SESSION_CHANNEL = 10;

    private final Socket socket;
    private final Credential login;
    private final String name;
    private final boolean isTopic;
    private final String id = UUID.randomUUID().toString();
    private @Nullable Transport transport;
    private @Nullable Receiver receiver;

    enum Protocol {
        CORE,
        AMQP,
        /** Keeps its session window closed, so that the socket stays empty. */
        AMQP_WITHOUT_WINDOW,
        OPENWIRE,
        STOMP,
        STOMP_OVER_WEBSOCKET,
        MQTT
    }

    /** Subscribes on a connected socket. The consumer may be created only after this returns. */
    StalledClient(Socket socket, Protocol protocol, Credential login, String name, boolean isTopic) throws IOException {
        this.socket = socket;
        this.login = login;
        this.name = name;
        this.isTopic = isTopic;
        switch (protocol) {
            case CORE -> core();
            case AMQP, AMQP_WITHOUT_WINDOW -> amqp(protocol == Protocol.AMQP);
            case OPENWIRE -> openWire();
            case STOMP, STOMP_OVER_WEBSOCKET -> stomp(protocol != Protocol.STOMP);
            case MQTT -> mqtt();
        }
    }

    /** Connects a socket whose buffer holds little. */
    static Socket connect(InetSocketAddress acceptor) throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(32 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
        socket.connect(acceptor);
        return socket;
    }

    /** Enables all protocols, and keeps the socket buffers small and the timeouts of silent clients long. */
    static String acceptorOptions() {
        return "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;tcpSendBufferSize=32768;tcpReceiveBufferSize=65536;"
                + "stompPrefixes=true;amqpIdleTimeout=900000;connectionTtl=900000";
    }

    /** Reads so many bytes, and fails if the connection is closed before. */
    void read(long bytes) throws IOException {
        socket.getInputStream().skipNBytes(bytes);
    }

    private void core() throws IOException {
        write("ARTEMIS".getBytes(UTF_8));
        write(0, new Ping(-1));
        var version = VersionLoader.getVersion().getIncrementingVersion();
        write(
                1,
                new CreateSessionMessage(
                        id,
                        CORE_SESSION_CHANNEL,
                        version,
                        login.secretId(),
                        login.secretKey(),
                        100 << 10,
                        false,
                        true,
                        true,
                        false,
                        -1,
                        null));
        var in = new DataInputStream(socket.getInputStream());
        var type = PacketImpl.PING;
        while (type != PacketImpl.CREATESESSION_RESP) {
            type = in.readNBytes(in.readInt())[0];
        }
        if (isTopic) {
            var queue = QueueConfiguration.of(id)
                    .setAddress(name)
                    .setRoutingType(RoutingType.MULTICAST)
                    .setDurable(false)
                    .setTemporary(true)
                    .setMaxConsumers(-1)
                    .setPurgeOnNoConsumers(false);
            write(CORE_SESSION_CHANNEL, new CreateQueueMessage_V2(queue, true));
        }
        write(
                CORE_SESSION_CHANNEL,
                new SessionCreateConsumerMessage(0, SimpleString.of(isTopic ? id : name), null, 0, false, true) {
                    @Override
                    public void encodeRest(ActiveMQBuffer buffer, CoreRemotingConnection none) {
                        buffer.writeLong(getID());
                        buffer.writeSimpleString(getQueueName());
                        buffer.writeNullableSimpleString(null);
                        buffer.writeBoolean(false);
                        buffer.writeBoolean(true);
                    }
                });
        write(CORE_SESSION_CHANNEL, new SessionConsumerFlowCreditMessage(0, -1));
        write(CORE_SESSION_CHANNEL, new PacketImpl(PacketImpl.SESS_START));
    }

    private void write(long channel, Packet packet) throws IOException {
        packet.setChannelID(channel);
        write(ByteBufUtil.getBytes(packet.encode(null).byteBuf()));
    }

    private void amqp(boolean hasWindow) throws IOException {
        transport = Proton.transport();
        transport.setMaxFrameSize(16 << 10);
        var sasl = transport.sasl();
        sasl.client();
        sasl.plain(login.secretId(), login.secretKey());
        var connection = Proton.connection();
        connection.setContainer(id);
        transport.bind(connection);
        connection.open();
        var session = connection.session();
        if (!hasWindow) {
            session.setIncomingCapacity(transport.getMaxFrameSize());
        }
        session.open();
        var source = new Source();
        source.setAddress(name);
        source.setCapabilities(Symbol.valueOf(isTopic ? "topic" : "queue"));
        receiver = session.receiver(id);
        receiver.setSource(source);
        receiver.setTarget(new Target());
        receiver.open();
        receiver.flow(CREDIT);
        while (receiver.getRemoteState() == EndpointState.UNINITIALIZED) {
            exchangeAmqp(transport, 512);
        }
    }

    /** Takes one AMQP message as the session window allows, and returns its encoded size. */
    long receiveAmqp() throws IOException {
        var link = Objects.requireNonNull(receiver);
        var piece = new byte[16 << 10];
        var bytes = 0L;
        while (link.current() == null
                || link.current().isPartial()
                || link.current().pending() > 0) {
            if (link.current() != null && link.current().pending() > 0) {
                bytes += link.recv(piece, 0, piece.length);
            } else {
                exchangeAmqp(Objects.requireNonNull(transport), piece.length);
            }
        }
        link.advance();
        return bytes;
    }

    private void exchangeAmqp(Transport transport, int inputBytesMax) throws IOException {
        while (transport.pending() > 0) {
            var output = new byte[transport.pending()];
            transport.head().get(output);
            write(output);
            transport.pop(output.length);
        }
        var input = new byte[Math.min(inputBytesMax, transport.capacity())];
        var length = socket.getInputStream().read(input);
        if (length < 0) {
            throw new EOFException("the broker has closed the connection: "
                    + Objects.requireNonNull(receiver)
                            .getSession()
                            .getConnection()
                            .getRemoteCondition());
        }
        transport.tail().put(input, 0, length);
        transport.process();
    }

    /** Writes WireFormatInfo, ConnectionInfo, SessionInfo and ConsumerInfo in the loose encoding of version 12. */
    private void openWire() throws IOException {
        command(1, "ActiveMQ".getBytes(UTF_8), 12, true, Integer.BYTES, 0);
        command(3, 1, false, true, (byte) 120, id, id, login.secretKey(), login.secretId(), new byte[7]);
        command(4, 2, false, true, (byte) 121, id, 1L);
        var destinationType = (byte) (isTopic ? 101 : 100);
        command(5, 3, false, true, (byte) 122, id, 1L, 1L, false, true, destinationType, name, CREDIT, new byte[18]);
    }

    private void command(int type, Object... fields) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(type);
        for (var field : fields) {
            if (field instanceof String text) {
                out.writeBoolean(true);
                out.writeUTF(text);
            } else if (field instanceof Boolean flag) {
                out.writeBoolean(flag);
            } else if (field instanceof Byte number) {
                out.writeByte(number);
            } else if (field instanceof Integer number) {
                out.writeInt(number);
            } else if (field instanceof Long number) {
                out.writeLong(number);
            } else {
                out.write((byte[]) field);
            }
        }
        write(ByteBuffer.allocate(Integer.BYTES + bytes.size())
                .putInt(bytes.size())
                .put(bytes.toByteArray())
                .array());
    }

    private void stomp(boolean isWebSocket) throws IOException {
        if (isWebSocket) {
            write(("GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: v12.stomp\r\n"
                            + "Sec-WebSocket-Version: 13\r\n\r\n")
                    .getBytes(UTF_8));
            readThrough("\r\n\r\n");
        }
        frame(
                isWebSocket,
                "CONNECT\naccept-version:1.2\nhost:localhost\nlogin:" + login.secretId() + "\npasscode:"
                        + login.secretKey());
        readThrough("CONNECTED");
        frame(
                isWebSocket,
                "SUBSCRIBE\nid:1\nack:client\nconsumer-window-size:-1\ndestination:" + (isTopic ? "/topic/" : "/queue/")
                        + name);
    }

    private void frame(boolean isWebSocket, String head) throws IOException {
        // The padding gives every WebSocket frame a length of two bytes. Its mask is zero.
        var frame = (head + "\npadding:" + "x".repeat(126) + "\n\n\0").getBytes(UTF_8);
        if (isWebSocket) {
            write(ByteBuffer.allocate(8)
                    .putShort((short) 0x82FE)
                    .putShort((short) frame.length)
                    .array());
        }
        write(frame);
    }

    private void readThrough(String end) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        var text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            text.append((char) in.readUnsignedByte());
        }
    }

    private void mqtt() throws IOException {
        write(MqttMessageBuilders.connect()
                .clientId(id)
                .cleanSession(true)
                .username(login.secretId())
                .password(login.secretKey().getBytes(UTF_8))
                .build());
        read(4);
        write(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.AT_MOST_ONCE, name)
                .build());
    }

    private void write(MqttMessage packet) throws IOException {
        var codec = new EmbeddedChannel(MqttEncoder.INSTANCE);
        codec.writeOutbound(packet);
        ByteBuf encoded = codec.readOutbound();
        write(ByteBufUtil.getBytes(encoded));
        encoded.release();
    }

    private void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
