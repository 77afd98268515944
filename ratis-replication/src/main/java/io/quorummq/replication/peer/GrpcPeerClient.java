/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.CauseChain;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls other nodes over persistent gRPC connections, one per endpoint and separate from Raft's connections. */
public final class GrpcPeerClient implements PeerClient, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPeerClient.class);

    private static final int CONNECT_MILLIS_MAX = 2_000;

    /**
     * Determines how soon a node that lost power is detected while a call is waiting. gRPC does not allow a shorter
     * interval.
     */
    private static final long KEEP_ALIVE_SECONDS = 10;

    private static final long KEEP_ALIVE_ANSWER_SECONDS_MAX = 5;
    private static final int FLOW_CONTROL_BYTES = 4 << 20;
    private static final long CLOSE_SECONDS_MAX = 5;

    private final UUID cluster;
    private final @Nullable TlsFiles tls;
    private final Executor executor;
    private final Map<NodeAddress, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Target, OutgoingCallStream> streams = new ConcurrentHashMap<>();
    private final Map<NodeAddress, String> refusedConnections = new ConcurrentHashMap<>();
    /** A dedicated event loop, or null if gRPC's shared threads are used. */
    private final @Nullable EventLoopGroup ownThread;

    private @Nullable String serverName;
    private boolean closed;

    /**
     * Creates a client.
     *
     * @param tls the TLS files, or null for unencrypted connections
     * @param executor the executor on which futures are completed
     */
    public GrpcPeerClient(UUID cluster, @Nullable TlsFiles tls, Executor executor) {
        this(cluster, tls, executor, null);
    }

    private GrpcPeerClient(
            UUID cluster, @Nullable TlsFiles tls, Executor executor, @Nullable EventLoopGroup ownThread) {
        ListenerOwnerFilter.install();
        this.ownThread = ownThread;
        this.cluster = cluster;
        this.tls = tls;
        this.executor = executor;
    }

    /**
     * Returns a client for command-line tools, with its own thread that ends on close. gRPC's shared threads linger,
     * and an exiting process waits 300 ms for them.
     */
    public static GrpcPeerClient forCommandLine(UUID cluster, @Nullable TlsFiles tls) {
        return new GrpcPeerClient(cluster, tls, Runnable::run, new NioEventLoopGroup(1));
    }

    /** Expects the given name in every server's certificate, instead of its host. Must be called before any call. */
    public synchronized GrpcPeerClient expectingName(String name) {
        serverName = name;
        return this;
    }

    @Override
    public CompletableFuture<byte[]> call(NodeAddress node, String service, byte[] request, Duration limit) {
        if (request.length > PeerProtocol.MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException("a request of " + request.length + " bytes to service " + service
                    + " is too large; the maximum is " + PeerProtocol.MESSAGE_BYTES_MAX);
        }
        ManagedChannel channel;
        try {
            channel = channel(node);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new NotSentException(node + " was not called: " + e.getMessage(), e));
        }
        var sent = new SendTracker();
        var call = channel.newCall(
                PeerProtocol.CALL,
                CallOptions.DEFAULT
                        .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                        .withExecutor(Runnable::run)
                        .withStreamTracerFactory(sent));
        var outgoing = new OutgoingCall(node, service, channel, sent);
        call.start(outgoing, headers(service));
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        BackgroundTasks.whenDone(outgoing.answer, (reply, failure) -> {
            if (outgoing.answer.isCancelled()) {
                call.cancel("canceled by the caller", null);
            }
        });
        return outgoing.answer;
    }

    private Metadata headers(String service) {
        var headers = new Metadata();
        headers.put(PeerProtocol.CLUSTER, cluster.toString());
        headers.put(PeerProtocol.CALLED, service);
        return headers;
    }

    /** Shares one stream among the calls to a service. */
    @Override
    public CompletableFuture<byte[]> callBriefly(NodeAddress node, String service, byte[] request, Duration limit) {
        return Optional.ofNullable(stream(new Target(node, service)))
                .flatMap(stream -> stream.call(request))
                .orElseGet(() -> call(node, service, request, limit));
    }

    /** Returns the stream to a service, opening it if necessary, or null if there is no channel to its node yet. */
    private @Nullable OutgoingCallStream stream(Target target) {
        return streams.compute(target, (same, known) -> {
            if (known != null && !known.isClosed()) {
                return known;
            }
            var channel = channels.get(target.node());
            if (channel == null) {
                return null;
            }
            var stream = new OutgoingCallStream(
                    channel.newCall(PeerProtocol.STREAM, CallOptions.DEFAULT.withExecutor(this::executeEvenIfStopping)),
                    "service " + target.service() + " of node " + target.node());
            stream.start(headers(target.service()));
            return stream;
        });
    }

    private void executeEvenIfStopping(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException e) {
            completion.run();
        }
    }

    private record Target(NodeAddress node, String service) {}

    private synchronized ManagedChannel channel(NodeAddress node) throws IOException {
        if (closed) {
            throw new IOException("this node is stopping");
        }
        var known = channels.get(node);
        if (known != null) {
            return known;
        }
        var builder = NettyChannelBuilder.forAddress(node.host(), node.port())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .maxInboundMessageSize(PeerProtocol.MESSAGE_BYTES_MAX)
                .flowControlWindow(FLOW_CONTROL_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                // Otherwise gRPC resends a call by itself when it believes that the first attempt was not processed.
                .disableRetry()
                // A proxy that is configured in the environment does not apply to cluster traffic.
                .proxyDetector(address -> null);
        if (serverName != null) {
            builder.overrideAuthority(serverName);
        }
        if (ownThread != null) {
            builder.eventLoopGroup(ownThread).channelType(NioSocketChannel.class);
        }
        if (tls == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(tls.forClient());
        }
        var channel = builder.build();
        channels.put(node, channel);
        return channel;
    }

    /**
     * Discards the channel, so that the next call connects immediately instead of waiting for gRPC's backoff, which
     * grows to two minutes.
     */
    private synchronized void drop(NodeAddress node, ManagedChannel channel) {
        if (channels.remove(node, channel)) {
            channel.shutdown();
        }
    }

    private void logConnectionFailure(NodeAddress node, Status status) {
        var reason = ConnectionFailures.tlsFailure(status);
        if (reason.isEmpty()) {
            return;
        }
        if (!reason.get().equals(refusedConnections.put(node, reason.get()))) {
            LOG.warn("Cannot connect to node {}: {}", node, reason.get());
        }
    }

    @Override
    public void close() {
        Map<NodeAddress, ManagedChannel> last;
        synchronized (this) {
            closed = true;
            last = Map.copyOf(channels);
            channels.clear();
        }
        last.values().forEach(ManagedChannel::shutdownNow);
        for (var channel : last.values()) {
            try {
                if (!channel.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                    LOG.warn(
                            "A connection to another node did not close within {} s; shutting down without waiting for it",
                            CLOSE_SECONDS_MAX);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        if (ownThread != null) {
            var _ = ownThread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    /**
     * Records whether a call has reached a connection. From that point on, it is unknown how much of the call the other
     * node has seen.
     */
    private static final class SendTracker extends ClientStreamTracer.Factory {
        private volatile boolean maybe;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata ignored) {
                    maybe = true;
                }
            };
        }
    }

    /** Translates the completion of one gRPC call into the result or exception that {@link PeerClient} specifies. */
    private final class OutgoingCall extends ClientCall.Listener<byte[]> {
        private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        private final NodeAddress node;
        private final String service;
        private final ManagedChannel channel;
        private final SendTracker sent;
        private byte @Nullable [] reply;

        OutgoingCall(NodeAddress node, String service, ManagedChannel channel, SendTracker sent) {
            this.node = node;
            this.service = service;
            this.channel = channel;
            this.sent = sent;
        }

        @Override
        public void onMessage(byte[] message) {
            reply = message;
        }

        /**
         * Moves the completion off the connection's thread immediately. The handoff happens only here, because gRPC
         * itself would hand off every part of a response.
         */
        @Override
        public void onClose(Status status, Metadata trailers) {
            executeEvenIfStopping(() -> end(status, trailers));
        }

        private void end(Status status, Metadata trailers) {
            if (status.isOk() && reply != null) {
                refusedConnections.remove(node);
                answer.complete(reply);
                return;
            }
            answer.completeExceptionally(failure(status, trailers));
        }

        private Exception failure(Status status, Metadata trailers) {
            var what = "service " + service + " of node " + node;
            if (PeerProtocol.isRefusal(trailers)) {
                return PeerProtocol.rejection(trailers);
            }
            if (status.getCode() == MisdirectedCallInterceptor.CODE) {
                drop(node, channel);
                return new NotSentException(
                        what + " was not reached: " + ConnectionFailures.reason(status), status.asException());
            }
            if (!sent.maybe) {
                if (status.getCode() == Status.Code.UNAVAILABLE) {
                    drop(node, channel);
                    logConnectionFailure(node, status);
                }
                var hint = tls == null && !ConnectionFailures.nobodyListens(status)
                        ? "; that node may require TLS, or run as another operating system user"
                        : "";
                return new NotSentException(
                        what + " was not reached: " + ConnectionFailures.reason(status) + hint, status.asException());
            }
            return switch (status.getCode()) {
                case UNIMPLEMENTED -> new PeerRejectedException(node + " does not accept calls from other nodes");
                case DEADLINE_EXCEEDED -> {
                    var late = new TimeoutException(what + " did not respond in time");
                    late.initCause(status.asException());
                    yield late;
                }
                default ->
                    new IOException(what + " failed: " + ConnectionFailures.reason(status), status.asException());
            };
        }
    }

    /** Classifies and describes connection failures. */
    private static final class ConnectionFailures {
        private ConnectionFailures() {}

        static String reason(Status status) {
            var causes = new StringBuilder(String.valueOf(
                    status.getDescription() == null
                            ? status.getCode()
                            : PeerProtocol.shortened(status.getDescription())));
            for (var cause : CauseChain.of(status.getCause())) {
                if (cause.getMessage() != null && causes.indexOf(cause.getMessage()) < 0) {
                    causes.append(": ").append(cause.getMessage());
                }
            }
            return causes.toString();
        }

        static boolean nobodyListens(Status status) {
            return CauseChain.contains(status.getCause(), ConnectException.class)
                    || CauseChain.contains(status.getCause(), UnresolvedAddressException.class)
                    || status.getCode() != Status.Code.UNAVAILABLE;
        }

        /**
         * Returns the reason if the connection failed in the TLS handshake, as opposed to nothing listening on the
         * port.
         */
        static Optional<String> tlsFailure(Status status) {
            return CauseChain.find(status.getCause(), SSLException.class).map(tls -> "TLS failed: " + reason(status));
        }
    }
}
