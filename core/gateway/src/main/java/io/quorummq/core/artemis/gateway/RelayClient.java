/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.CauseChain;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** Opens connections to the relay ports of other members. */
final class RelayClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /** A connection and the response that it received. The last handler of its pipeline discards further data. */
    record Reply(Channel channel, RelayResponse response) {}

    private final RelaySettings settings;
    private final RelayTls tls;
    private final Network network;
    private final Map<Route.Relay, HandshakeQueue> handshakes = new ConcurrentHashMap<>();

    RelayClient(RelaySettings settings, Network network) {
        this.settings = settings;
        this.tls = new RelayTls(settings.tls());
        this.network = network;
    }

    /**
     * Asks a node to serve a client. The result completes on the given loop, and canceling it closes the connection.
     * There is no timeout for the response, because a leader delays it while its engine is loading.
     */
    Future<Reply> open(
            EventLoop loop, Route.Relay target, ShardRouter shard, AcceptorSettings acceptor, ClientIdentity client) {
        var request = new RelayRequest(settings.nodeId(), shard.relayName(), acceptor.name(), client);
        var reply = loop.<Reply>newPromise();
        var handshaken = new CompletableFuture<Void>();
        Runnable handshake = () -> send(loop, target, request, acceptor::configureBuffers, reply, handshaken);
        var queue = handshakes.computeIfAbsent(target, first -> new HandshakeQueue(GatewayLimits.RELAY_HANDSHAKES_MAX));
        BackgroundTasks.whenDone(handshaken, (done, failure) -> queue.finish(handshake));
        var _ = reply.addListener(done -> handshaken.complete(null));
        queue.submit(handshake);
        return reply;
    }

    /** See {@link Gateway#probe}. */
    CompletableFuture<Optional<String>> probe(Route.Relay target) {
        var problem = new CompletableFuture<Optional<String>>();
        try {
            var loop = network.nextLoop();
            var reply = loop.<Reply>newPromise();
            var request = new RelayRequest(settings.nodeId(), "", "", null);
            send(loop, target, request, channel -> {}, reply, new CompletableFuture<>());
            var _ = reply.addListener(done -> {
                if (reply.isSuccess()) {
                    var unusedClose = reply.getNow().channel().close();
                }
                network.runBlocking(() -> problem.complete(problemOf(reply)));
            });
            BackgroundTasks.after(loop, PROBE_TIMEOUT, () -> reply.cancel(false));
        } catch (RejectedExecutionException e) {
            problem.complete(Optional.of("this node is stopping"));
        }
        return problem;
    }

    private static Optional<String> problemOf(Future<Reply> reply) {
        if (reply.isCancelled()) {
            return Optional.of("no response within " + PROBE_TIMEOUT.toSeconds() + " s");
        }
        if (!reply.isSuccess()) {
            return Optional.of(reasonOf(reply.cause()));
        }
        var response = reply.getNow().response();
        return response == RelayResponse.ACCEPTED ? Optional.empty() : Optional.of(response.meaning());
    }

    static String reasonOf(Throwable failure) {
        var root = CauseChain.root(failure);
        var text = Objects.toString(root.getMessage(), root.getClass().getSimpleName());
        return CauseChain.contains(failure, SSLException.class)
                ? "the TLS handshake failed: " + text
                : PortListener.withoutSystemCall(text);
    }

    /** Connects in the background, and completes {@code handshaken} when only the response is outstanding. */
    private void send(
            EventLoop loop,
            Route.Relay target,
            RelayRequest request,
            Consumer<Channel> options,
            Promise<Reply> reply,
            CompletableFuture<Void> handshaken) {
        BackgroundTasks.logFailure(
                network.resolve(target)
                        .thenAccept(address -> loop.execute(() -> {
                            try {
                                if (!reply.isDone()) {
                                    connect(loop, target, address, request.encode(), options, reply, handshaken);
                                }
                            } catch (IOException | CertificateException | RuntimeException e) {
                                reply.tryFailure(e);
                            }
                        })),
                "connecting to the relay port " + target);
    }

    private void connect(
            EventLoop loop,
            Route.Relay target,
            InetSocketAddress address,
            ByteBuf header,
            Consumer<Channel> options,
            Promise<Reply> reply,
            CompletableFuture<Void> handshaken)
            throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("the host name cannot be resolved");
        }
        tls.requireProtected(address);
        SocketOwners.Listener listener =
                settings.tls() == null ? SocketOwners.requireTrustedListener(address) : () -> {};
        var channel = network.newSocket();
        loop.register(channel).syncUninterruptibly();
        var _ = reply.addListener(done -> {
            if (!done.isSuccess()) {
                Network.abort(channel);
            }
        });
        channel.config().setConnectTimeoutMillis((int) CONNECT_TIMEOUT.toMillis());
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        options.accept(channel);
        Network.limitReads(channel);
        tls.addClientHandler(channel, target);
        channel.pipeline()
                .addLast(new ResponseHandler(new RelayHandshake(settings, address), header, reply, handshaken));
        var unusedConnect = channel.connect(address).addListener(connected -> {
            if (!connected.isSuccess()) {
                reply.tryFailure(connected.cause());
                return;
            }
            try {
                listener.requireUnchanged();
            } catch (IOException e) {
                reply.tryFailure(e);
            }
        });
    }

    /** Sends the header once the other side has proved to be a member, and waits for the response. */
    private static final class ResponseHandler extends ByteToMessageDecoder {
        private final RelayHandshake handshake;
        private final ByteBuf header;
        private final Promise<Reply> reply;
        private final CompletableFuture<Void> handshaken;
        private boolean isHeaderSent;

        ResponseHandler(
                RelayHandshake handshake, ByteBuf header, Promise<Reply> reply, CompletableFuture<Void> handshaken) {
            this.handshake = handshake;
            this.header = header;
            this.reply = reply;
            this.handshaken = handshaken;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            send(context, handshake.greeting());
        }

        /** Nothing can follow the response, because in every protocol the client speaks first. */
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws IOException {
            if (reply.isDone()) {
                input.skipBytes(input.readableBytes());
            } else if (isHeaderSent) {
                reply.trySuccess(new Reply(context.channel(), RelayResponse.of(input.readByte())));
            } else {
                handshake.answer(input).ifPresent(proof -> {
                    isHeaderSent = true;
                    send(context, Unpooled.wrappedBuffer(proof, header));
                    handshaken.complete(null);
                });
            }
        }

        private void send(ChannelHandlerContext context, ByteBuf bytes) {
            var _ = context.writeAndFlush(bytes).addListener(written -> {
                if (!written.isSuccess()) {
                    reply.tryFailure(written.cause());
                }
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            reply.tryFailure(new IOException("the connection was closed without a response"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            reply.tryFailure(failure);
        }
    }
}
