/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.core.thread.CauseChain;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.apache.activemq.artemis.utils.SocketAddressUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port on which other members pass their clients' connections to this node. */
final class RelayPort {
    private static final Logger LOG = LoggerFactory.getLogger(RelayPort.class);

    private final RelayTls tls;
    private final RelaySettings settings;
    private final Map<String, ClientPort> ports;
    private final Network network;
    private final Router router;
    private final ThrottledLog log;
    private final WaitingConnections<Channel> unauthenticated;
    private final PortListener listener;

    RelayPort(RelaySettings settings, Map<String, ClientPort> ports, Network network, Router router) {
        this.tls = new RelayTls(settings.tls());
        this.settings = settings;
        this.ports = ports;
        this.network = network;
        this.router = router;
        this.log = router.newLog();
        this.unauthenticated = new WaitingConnections<>(
                router.limits().unauthenticatedRelaysMax(),
                GatewayLimits.RELAY_HANDSHAKE_TIME_MAX,
                router.nanoTicker(),
                channel -> drop(channel, "too many connections have not completed their handshake"),
                channel -> drop(channel, "it has not completed its handshake in time"));
        this.listener = new PortListener(
                new PortListener.Endpoint("the relay port", List.of(settings.host()), settings.port(), -1),
                tls::requireProtected,
                network,
                log,
                this::accept);
    }

    PortListener listener() {
        return listener;
    }

    WaitingConnections<Channel> unauthenticated() {
        return unauthenticated;
    }

    private void accept(Channel channel) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        tls.addServerHandler(channel);
        channel.pipeline()
                .addLast(new RequestDecoder(new RelayHandshake(settings, (InetSocketAddress) channel.localAddress())));
        var _ = network.nextLoop().register(channel);
    }

    private void drop(Channel channel, String reason) {
        log.warn("Closed the connection from {} to the relay port: {}", addressOf(channel), reason);
        Network.abort(channel);
    }

    private void handle(Channel channel, RelayRequest request) {
        var client = request.client();
        var port = ports.get(request.acceptor());
        var shard = router.shardNamed(request.shard());
        if (client == null) {
            RelayResponse.ACCEPTED.sendAndClose(channel);
        } else if (shard.isEmpty()) {
            RelayResponse.UNSUPPORTED.sendAndClose(channel);
        } else if (port == null) {
            log.warn(
                    "Rejected the client {} that node {} relays: broker.xml of this node has no acceptor '{}'. Use the"
                            + " same acceptors on all nodes",
                    client.address(),
                    request.nodeId(),
                    request.acceptor());
            RelayResponse.UNKNOWN_ACCEPTOR.sendAndClose(channel);
        } else {
            port.settings().configureBuffers(channel);
            var connection = new PendingConnection(
                    channel,
                    port.settings(),
                    network,
                    router,
                    shard.get(),
                    pending -> new RelayedOrigin(pending, request));
            channel.pipeline().addLast(connection);
            connection.spokeElsewhere();
            connection.identified(client);
        }
    }

    /**
     * Returns whether the request makes claims about a client. Finding a caller's user reads all sockets, which is skipped
     * for a client that any local user could be by connecting to the acceptor.
     */
    private boolean needsTrustedCaller(RelayRequest request) {
        var client = request.client();
        var port = ports.get(request.acceptor());
        return settings.tls() == null
                && client != null
                && !(client.isPlainLoopback() && port != null && port.settings().isPlain());
    }

    private static String addressOf(Channel channel) {
        return String.valueOf(SocketAddressUtil.toString(channel.remoteAddress()));
    }

    private final class RequestDecoder extends ByteToMessageDecoder {
        private final RelayHandshake handshake;
        private boolean isChallenged;
        private boolean isMember;
        private boolean isDone;

        RequestDecoder(RelayHandshake handshake) {
            this.handshake = handshake;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            unauthenticated.add(context.channel());
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            unauthenticated.remove(context.channel());
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) {
            if (!isDone) {
                try {
                    readNextStep(context, input);
                } catch (RelayRejectedException e) {
                    isDone = true;
                    reject(context, e.getMessage());
                    e.response().sendAndClose(context.channel());
                }
            }
            if (isDone) {
                // A member sends nothing more until it has the response.
                input.skipBytes(input.readableBytes());
            }
        }

        private void readNextStep(ChannelHandlerContext context, ByteBuf input) throws RelayRejectedException {
            if (!isChallenged) {
                handshake.challenge(input).ifPresent(challenge -> {
                    isChallenged = true;
                    var _ = context.writeAndFlush(challenge);
                });
            } else if (!isMember) {
                isMember = handshake.verify(input);
            } else {
                RelayRequest.decode(input).ifPresent(request -> {
                    isDone = true;
                    if (needsTrustedCaller(request)) {
                        checkCaller(context, request);
                    } else {
                        finish(context, request);
                    }
                });
            }
        }

        private void checkCaller(ChannelHandlerContext context, RelayRequest request) {
            var channel = context.channel();
            unauthenticated.remove(channel);
            var _ = SocketOwners.checkPeer(channel.localAddress(), channel.remoteAddress())
                    .whenCompleteAsync(
                            (done, failure) -> {
                                if (!channel.isOpen()) {
                                    return;
                                }
                                if (failure == null) {
                                    finish(context, request);
                                } else {
                                    drop(channel, String.valueOf(failure.getMessage()));
                                }
                            },
                            context.executor());
        }

        private void finish(ChannelHandlerContext context, RelayRequest request) {
            context.pipeline().remove(this);
            handle(context.channel(), request);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            if (CauseChain.contains(failure, SSLException.class)) {
                reject(
                        context,
                        "the TLS handshake failed: " + CauseChain.root(failure).getMessage());
            } else {
                LOG.debug("A connection to the relay port failed", failure);
            }
            var _ = context.close();
        }

        private void reject(ChannelHandlerContext context, @Nullable String reason) {
            log.warn("Rejected the connection from {} to the relay port: {}", addressOf(context.channel()), reason);
        }
    }
}
