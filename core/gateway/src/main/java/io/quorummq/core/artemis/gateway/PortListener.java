/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.quorummq.core.thread.BackgroundTasks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of one port, which can be closed and opened again. The gateway's lock guards all changes. */
final class PortListener {
    private static final Logger LOG = LoggerFactory.getLogger(PortListener.class);
    private static final Duration ACCEPT_PAUSE = Duration.ofSeconds(1);

    /** Decides whether an address may be bound. */
    interface AddressCheck {
        void require(InetSocketAddress address) throws IOException;
    }

    /**
     * Where to listen.
     *
     * @param name the name of the port in messages
     * @param port the port, or 0 for a free one
     * @param backlog the length of the accept queue, or -1 for the system's default
     */
    record Endpoint(String name, List<String> hosts, int port, int backlog) {}

    private final Endpoint endpoint;
    private final AddressCheck check;
    private final Network network;
    private final Consumer<Channel> onAccept;
    private final ThrottledLog acceptFailures;
    private final Map<String, Channel> sockets = new ConcurrentHashMap<>();
    private volatile int boundPort;
    private volatile boolean isRetryDue;
    private volatile Optional<String> problem = Optional.empty();

    /**
     * Creates a closed listener.
     *
     * @param onAccept receives each new socket, which it must register with an event loop
     */
    PortListener(
            Endpoint endpoint,
            AddressCheck check,
            Network network,
            ThrottledLog acceptFailures,
            Consumer<Channel> onAccept) {
        this.endpoint = endpoint;
        this.check = check;
        this.network = network;
        this.acceptFailures = acceptFailures;
        this.onAccept = onAccept;
    }

    /** Binds the hosts that are not yet bound. A failure is logged when it first occurs. */
    void open() {
        isRetryDue = false;
        var failure = Optional.<String>empty();
        var port = boundPort == 0 ? endpoint.port() : boundPort;
        for (var host : endpoint.hosts()) {
            try {
                if (!sockets.containsKey(host)) {
                    var socket = bind(new InetSocketAddress(host, port));
                    port = ((InetSocketAddress) socket.localAddress()).getPort();
                    boundPort = port;
                    sockets.put(host, socket);
                }
            } catch (IOException | ChannelException | IllegalArgumentException e) {
                failure = Optional.of(
                        endpoint.name() + ": cannot listen on " + host + ":" + port + ": " + e.getMessage());
            }
        }
        if (failure.isEmpty()) {
            LOG.info("Opened {} on {}:{}", endpoint.name(), String.join(",", endpoint.hosts()), port);
        } else if (!failure.equals(problem)) {
            LOG.warn("Failed to open {}. Will retry every second", failure.get());
        }
        problem = failure;
    }

    /** Returns whether {@link #open} has work to do and may succeed. */
    boolean canOpen() {
        return !isOpen() && (problem.isEmpty() || isRetryDue);
    }

    /** Tests whether the cause of a failure is gone. This may wait for a name lookup, and needs no lock. */
    void recheck() {
        if (problem.isPresent()) {
            isRetryDue = endpoint.hosts().stream().anyMatch(host -> !sockets.containsKey(host) && isFree(host));
        }
    }

    /** Binds without listening, so that no client can connect. */
    private boolean isFree(String host) {
        try (var trial = new Socket()) {
            var address = new InetSocketAddress(host, boundPort == 0 ? endpoint.port() : boundPort);
            requireAllowed(address);
            trial.setReuseAddress(true);
            trial.bind(address);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    private void requireAllowed(InetSocketAddress address) throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("the host name cannot be resolved");
        }
        check.require(address);
    }

    private Channel bind(InetSocketAddress address) throws IOException {
        requireAllowed(address);
        var socket = network.newListener();
        socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
        if (endpoint.backlog() != -1) {
            socket.config().setOption(ChannelOption.SO_BACKLOG, endpoint.backlog());
        }
        socket.pipeline().addLast(new AcceptHandler());
        var step = network.nextLoop().register(socket).awaitUninterruptibly();
        if (step.isSuccess()) {
            step = socket.bind(address).awaitUninterruptibly();
        }
        if (!step.isSuccess()) {
            socket.close().awaitUninterruptibly();
            throw new IOException(withoutSystemCall(String.valueOf(step.cause().getMessage())), step.cause());
        }
        return socket;
    }

    /** Removes the name of the system call that the native transport puts before the system's error message. */
    static String withoutSystemCall(String message) {
        return message.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
    }

    void close() {
        problem = Optional.empty();
        if (!sockets.isEmpty()) {
            sockets.values().forEach(socket -> socket.close().awaitUninterruptibly());
            sockets.clear();
            LOG.info("Closed {}", endpoint.name());
        }
    }

    /** Returns whether all hosts are bound. */
    boolean isOpen() {
        return sockets.keySet().containsAll(endpoint.hosts());
    }

    /** Returns the port that is or was bound. */
    OptionalInt port() {
        return boundPort == 0 ? OptionalInt.empty() : OptionalInt.of(boundPort);
    }

    Optional<String> problem() {
        return problem;
    }

    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            var socket = (Channel) accepted;
            try {
                onAccept.accept(socket);
            } catch (RuntimeException e) {
                LOG.debug("Failed to set up a connection to {}", endpoint.name(), e);
                socket.unsafe().closeForcibly();
            }
        }

        /** Pauses, because the usual cause is a lack of file descriptors and the failure would repeat at once. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            acceptFailures.warn(
                    "Failed to accept a connection on {}: {}. Will retry in {} s",
                    endpoint.name(),
                    failure.getMessage(),
                    ACCEPT_PAUSE.toSeconds());
            var config = context.channel().config();
            if (config.isAutoRead()) {
                config.setAutoRead(false);
                BackgroundTasks.after(context.executor(), ACCEPT_PAUSE, () -> config.setAutoRead(true));
            }
        }
    }
}
