/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.CauseChain;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** Opens connections to the relay ports of other members. */
final class RelayClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /** A connection and the response that it received. Its pipeline has no handler for further data yet. */
    record Reply(Channel channel, RelayResponse response) {}

    private final String nodeId;
    private final byte[] proof;
    private final RelayTls tls;
    private final Network network;

    RelayClient(RelaySettings settings, Network network) {
        this.nodeId = settings.nodeId();
        this.proof = RelayRequest.proofOf(settings.clusterId());
        this.tls = new RelayTls(settings.tls());
        this.network = network;
    }

    /**
     * Asks a node to serve a client. The result completes on the given loop, and canceling it closes the connection.
     * There is no timeout for the response, because a leader delays it while its engine is loading.
     */
    Future<Reply> open(EventLoop loop, Route.Relay target, AcceptorSettings acceptor, ClientIdentity client) {
        return send(loop, target, new RelayRequest(nodeId, "", acceptor.name(), client), acceptor::configureBuffers);
    }

    /** See {@link Gateway#probe}. */
    CompletableFuture<Optional<String>> probe(Route.Relay target) {
        var problem = new CompletableFuture<Optional<String>>();
        try {
            var loop = network.nextLoop();
            var reply = send(loop, target, new RelayRequest(nodeId, "", "", null), channel -> {});
            var unused = reply.addListener(done -> {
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

    private Future<Reply> send(EventLoop loop, Route.Relay target, RelayRequest request, Consumer<Channel> options) {
        var reply = loop.<Reply>newPromise();
        BackgroundTasks.logFailure(
                network.resolve(target)
                        .thenAccept(address -> loop.execute(() -> {
                            try {
                                if (!reply.isDone()) {
                                    connect(loop, target, address, request.encode(proof), options, reply);
                                }
                            } catch (IOException | CertificateException | RuntimeException e) {
                                reply.tryFailure(e);
                            }
                        })),
                "connecting to the relay port " + target);
        return reply;
    }

    private void connect(
            EventLoop loop,
            Route.Relay target,
            InetSocketAddress address,
            ByteBuf header,
            Consumer<Channel> options,
            Promise<Reply> reply)
            throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("the host name cannot be resolved");
        }
        tls.requireProtected(address);
        var channel = network.newSocket();
        loop.register(channel).syncUninterruptibly();
        var unused = reply.addListener(done -> {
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
        channel.pipeline().addLast(new ResponseHandler(header, reply));
        var unusedConnect = channel.connect(address).addListener(connected -> {
            if (!connected.isSuccess()) {
                reply.tryFailure(connected.cause());
            }
        });
    }

    /** Sends the header and waits for the response. It stays in the pipeline to swallow late failures. */
    private static final class ResponseHandler extends ChannelInboundHandlerAdapter {
        private final ByteBuf header;
        private final Promise<Reply> reply;

        ResponseHandler(ByteBuf header, Promise<Reply> reply) {
            this.header = header;
            this.reply = reply;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var unused = context.writeAndFlush(header).addListener(written -> {
                if (!written.isSuccess()) {
                    reply.tryFailure(written.cause());
                }
            });
        }

        /** Nothing can follow the response, because in every protocol the client speaks first. */
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            if (bytes.isReadable()) {
                reply.trySuccess(new Reply(context.channel(), RelayResponse.of(bytes.readByte())));
            }
            bytes.release();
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
