/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.quorummq.core.thread.DaemonThreadFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.CheckDependencies;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.remoting.server.RemotingService;
import org.apache.activemq.artemis.utils.ConfigurationHelper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on the acceptors' ports while the engine is loading, and passes them to the acceptors once those
 * open. A client doubles its backoff after each refused connection, so without this it could take up to twice the
 * length of the outage to reconnect. Works on Linux only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing needs to wait for the event loop thread to terminate.
final class EarlyConnectionAcceptor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyConnectionAcceptor.class);
    private static final int WAITING_MAX = 1_000;

    private final List<Port> ports = new ArrayList<>();
    private @Nullable EventLoopGroup thread;

    /** Starts listening on the acceptors' ports. If a port cannot be bound, its acceptor reports the error later. */
    void listen(Collection<TransportConfiguration> acceptors) {
        for (var acceptor : acceptors) {
            var params = acceptor.getCombinedParams();
            var host = ConfigurationHelper.getStringProperty(
                    TransportConstants.HOST_PROP_NAME, TransportConstants.DEFAULT_HOST, params);
            var port = ConfigurationHelper.getIntProperty(TransportConstants.PORT_PROP_NAME, 0, params);
            if (port > 0 && !host.contains(",") && usesEpoll(acceptor)) {
                if (thread == null) {
                    thread = new EpollEventLoopGroup(1, new DaemonThreadFactory("early-clients"));
                }
                var early = new Port(acceptor.getName());
                ports.add(early);
                early.listen(thread, new InetSocketAddress(host, port));
            }
        }
    }

    private static boolean usesEpoll(TransportConfiguration acceptor) {
        var params = acceptor.getCombinedParams();
        return NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())
                && ConfigurationHelper.getBooleanProperty(TransportConstants.USE_EPOLL_PROP_NAME, true, params)
                && ConfigurationHelper.getBooleanProperty(TransportConstants.AUTO_START, true, params)
                && CheckDependencies.isEpollAvailable();
    }

    /** Releases the ports so that the acceptors can bind them. */
    void stopListening() {
        ports.forEach(port -> port.listener.close().awaitUninterruptibly());
    }

    /** Passes the waiting connections to the acceptors as if they had just accepted them. */
    void transferTo(RemotingService remoting) {
        for (var port : ports) {
            if (!port.waiting.isEmpty() && remoting.getAcceptor(port.acceptor) instanceof NettyAcceptor acceptor) {
                listenerOf(acceptor).ifPresent(listener -> port.drain(listener.pipeline()::fireChannelRead));
            }
        }
    }

    private static Optional<Channel> listenerOf(NettyAcceptor acceptor) {
        try {
            var field = NettyAcceptor.class.getDeclaredField("serverChannelGroup");
            field.setAccessible(true);
            return Optional.ofNullable((ChannelGroup) field.get(acceptor))
                    .flatMap(listeners -> listeners.stream().findFirst());
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "Cannot access the listening channels of this Artemis version; clients that"
                            + " connected during startup must reconnect",
                    e);
            return Optional.empty();
        }
    }

    /** Stops listening and closes all connections that were not passed to an acceptor. */
    @Override
    public void close() {
        stopListening();
        ports.forEach(port -> port.drain(EarlyConnectionAcceptor::forceClose));
        ports.clear();
        if (thread != null) {
            thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    /** Closes a channel forcibly, which is the only way to close one that is not yet registered with an event loop. */
    private static void forceClose(Channel client) {
        client.unsafe().closeForcibly();
    }

    private static final class Port extends ChannelInboundHandlerAdapter {
        private final String acceptor;
        private final EpollServerSocketChannel listener = new EpollServerSocketChannel();
        private final BlockingQueue<Channel> waiting = new LinkedBlockingQueue<>();

        Port(String acceptor) {
            this.acceptor = acceptor;
        }

        void listen(EventLoopGroup thread, InetSocketAddress address) {
            listener.pipeline().addLast(this);
            thread.register(listener).awaitUninterruptibly();
            listener.bind(address).awaitUninterruptibly();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object client) {
            waiting.add((Channel) client);
            if (waiting.size() >= WAITING_MAX) {
                listener.close();
            }
        }

        void drain(Consumer<Channel> taker) {
            for (Channel client; (client = waiting.poll()) != null; ) {
                taker.accept(client);
            }
        }
    }
}
