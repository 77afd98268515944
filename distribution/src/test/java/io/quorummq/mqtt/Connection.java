/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client's connection. It puts all that arrives into the scenario's queue, whose thread owns the mutable fields. */
final class Connection {
    /** A broker may impose its own keep alive on an MQTT 5 client. */
    private static final int PING_SECONDS = 15;

    final String client;
    /** The responses that the scenario has not taken yet. */
    final List<MqttMessage> responses = new ArrayList<>();

    private final Network network;
    private final SocketChannel channel;

    boolean holdsAcks;
    /** Whether it has stopped responding, so that all of its packets reach the broker before it ends. */
    boolean isMuted;

    boolean isClosed;

    Connection(String client, Network network, InetSocketAddress broker, Queue<Event> events) {
        this.client = client;
        this.network = network;
        var reader = new SimpleChannelInboundHandler<MqttMessage>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
                if (packet.decoderResult().isSuccess()
                        && packet.fixedHeader().messageType() == MqttMessageType.PINGRESP) {
                    return;
                }
                network.noteActivity();
                var content = packet instanceof MqttPublishMessage message ? Packets.received(message) : packet;
                events.add(new Event(Connection.this, content));
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                events.add(new Event(Connection.this, null));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        };
        channel = (SocketChannel) new Bootstrap()
                .group(network.threads)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel created) {
                        created.pipeline().addLast(MqttEncoder.INSTANCE, new MqttDecoder(1 << 20), reader);
                    }
                })
                .connect(broker)
                .syncUninterruptibly()
                .channel();
        var pings =
                channel.eventLoop().scheduleWithFixedDelay(this::ping, PING_SECONDS, PING_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> pings.cancel(false));
    }

    private void ping() {
        if (!channel.isOutputShutdown()) {
            channel.writeAndFlush(MqttMessage.PINGREQ);
        }
    }

    void send(MqttMessage packet) {
        network.noteActivity();
        channel.writeAndFlush(packet);
    }

    /** Ends the output only, so that the end of the input tells that the broker has noticed. */
    void drop() {
        network.noteActivity();
        channel.shutdownOutput();
    }

    void close() {
        channel.close();
    }

    /** @param content a {@link Received}, any other {@link MqttMessage}, or null at the end of the input */
    record Event(Connection connection, @Nullable Object content) {}
}
