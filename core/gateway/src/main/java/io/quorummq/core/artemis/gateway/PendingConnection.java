/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.quorummq.core.artemis.gateway.login.PresentedLogin;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that has not yet reached an engine. It keeps the client's first bytes and follows the route until it is
 * passed to the local engine, relayed or closed. Its state is confined to the channel's event loop.
 */
final class PendingConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PendingConnection.class);

    /** Reading continues up to this amount, because NIO notices a disconnect only while it reads. */
    private static final int EARLY_BYTES_PAUSE = 2048;

    /**
     * Data beyond this amount counts toward the gateway's {@link SocketMemory}. Epoll reads everything that a client sent before it
     * disconnected, even while reading is paused.
     */
    private static final int UNCOUNTED_BYTES_MAX = 32 << 10;

    /**
     * How long a connection that has logged in waits for a shard whose route is closed. Its client already counts as
     * connected, so it would retry without a pause, and ActiveMQ Classic can overlook an immediate close for good.
     */
    private static final Duration CLOSED_SHARD_WAIT = Duration.ofMillis(500);

    /** The behavior in which a connection to a client port differs from one to the relay port. */
    interface Origin {
        /** Handles the connection under a route that does not currently lead to the local engine. */
        void follow(Route route, ClientIdentity client);

        /** Closes the connection, because the local engine's acceptor is stopped. */
        void refuse();

        /** Stops all activity on the gateway's thread, because the connection is closed or moves to the engine. */
        void cancel();

        /** Returns whether the client's bytes are still needed for a moment although it has disconnected. */
        boolean lingers();

        /** Prepares the channel on the engine's thread, and returns the id of the node that relays it, if any. */
        Optional<String> prepareForEngine(ClientIdentity client);
    }

    private final Channel channel;
    private final String acceptorName;
    private final @Nullable String securityDomain;
    private final Network network;
    private final Router router;
    private final SocketMemory.Account unsent;
    private final Origin origin;
    private final ByteBuf earlyBytes = Unpooled.buffer(0);
    private volatile @Nullable ClientIdentity client;
    private volatile boolean hasSpoken;
    private boolean isSettled;

    /** Null until the login has been read. */
    private @Nullable ShardRouter shard;

    private @Nullable LoginReader login;
    private @Nullable Supplier<ShardRouter> shardOfLogin;
    private boolean isWaitingForClosedShard;
    private volatile boolean hasWaitedForClosedShard;

    PendingConnection(
            Channel channel,
            AcceptorSettings acceptor,
            Network network,
            Router router,
            @Nullable ShardRouter shard,
            Function<PendingConnection, Origin> origin) {
        this.channel = channel;
        this.acceptorName = acceptor.name();
        this.securityDomain = acceptor.logins().securityDomain();
        this.network = network;
        this.router = router;
        this.unsent = router.buffers().open(this::clientAddress, this::abort);
        this.shard = shard;
        this.origin = origin.apply(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        router.held().add(this);
        if (isRouteClosed()) {
            dispatchLater();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isRouteClosed() {
        return shard == null ? router.isClosed() : shard.route() == Route.CLOSED;
    }

    /** Names the handler that will call {@link #routeTo}. Must be called before the channel is registered. */
    void awaitLogin(LoginReader reader) {
        login = reader;
    }

    /** Returns the login together with the client's certificates. */
    LoginRequest requestOf(PresentedLogin presented) {
        var identity = client;
        return new LoginRequest(
                presented.user(),
                presented.password(),
                identity == null ? List.of() : identity.certificates(),
                securityDomain);
    }

    /** Starts to follow the route of the login's shard, which a split can change while the connection is held. */
    void routeTo(Supplier<ShardRouter> lookup) {
        shardOfLogin = lookup;
        dispatch();
    }

    /** Looks up the login's shard again, and returns whether it has changed. */
    boolean updateShard() {
        var found = shardOfLogin == null ? shard : shardOfLogin.get();
        if (found == shard) {
            return false;
        }
        origin.cancel();
        shard = found;
        return true;
    }

    /** Starts to follow the route. */
    void identified(ClientIdentity identity) {
        client = identity;
        dispatch();
    }

    /** Makes the connection follow the current route. May be called from any thread. */
    void dispatchLater() {
        Network.execute(channel, this::dispatch);
    }

    @SuppressWarnings("ReferenceEquality")
    void dispatch() {
        if (isSettled) {
            return;
        }
        updateShard();
        var identity = client;
        if (identity == null || shard == null) {
            if (isRouteClosed()) {
                close();
            }
            return;
        }
        var route = shard.route();
        var acceptor = shard.localAcceptor(acceptorName);
        if (acceptor != null) {
            passTo(acceptor, identity);
        } else if (route == Route.CLOSED && shardOfLogin != null && !hasWaitedForClosedShard && !router.isClosed()) {
            waitForClosedShard();
        } else if (network.owns(channel.eventLoop())) {
            origin.follow(route, identity);
        } else {
            // The engine on whose thread the connection started is stopping.
            close();
        }
    }

    private void waitForClosedShard() {
        origin.cancel();
        if (!isWaitingForClosedShard) {
            isWaitingForClosedShard = true;
            BackgroundTasks.after(channel.eventLoop(), CLOSED_SHARD_WAIT, () -> {
                hasWaitedForClosedShard = true;
                dispatchLater();
            });
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void passTo(LocalAcceptor acceptor, ClientIdentity identity) {
        var loop = acceptor.nextLoop();
        if (loop == null && shard().localAcceptor(acceptorName) != acceptor) {
            // The engine has just begun to stop.
            dispatch();
            return;
        }
        settle();
        if (loop == null || !channel.isActive()) {
            origin.refuse();
        } else if (channel.eventLoop().parent() == loop.parent()) {
            attach(acceptor, identity);
        } else {
            // A client that sends and disconnects without waiting must not lose its bytes during the move.
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            ChannelMover.move(channel, loop, () -> attach(acceptor, identity));
        }
    }

    private void attach(LocalAcceptor acceptor, ClientIdentity identity) {
        var context = channel.pipeline().context(this);
        if (context == null || !channel.isActive() || !acceptor.isOpen()) {
            Network.abort(channel);
            return;
        }
        try {
            var routing = router.loginRouting();
            if (routing != null) {
                acceptor.updateSaslMechanisms(routing);
            }
            acceptor.serve(context, identity, origin.prepareForEngine(identity));
        } catch (RuntimeException e) {
            LOG.debug("Acceptor '{}' stopped before it could serve {}", acceptorName, identity.address(), e);
            Network.abort(channel);
            return;
        }
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        channel.config().setAutoRead(true);
        if (earlyBytes.isReadable()) {
            context.fireChannelRead(earlyBytes).fireChannelReadComplete();
        }
        channel.pipeline().remove(this);
        if (((DuplexChannel) channel).isInputShutdown()) {
            var _ = channel.close();
        }
    }

    /** Ends the wait because the leader has accepted the connection, and returns the bytes that were read so far. */
    ByteBuf detachForRelay() {
        stopWaiting();
        if (channel.pipeline().context(this) != null) {
            channel.pipeline().remove(this);
        }
        return earlyBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        var count = bytes.readableBytes();
        earlyBytes.writeBytes(bytes);
        bytes.release();
        if (!isSettled && earlyBytes.readableBytes() > UNCOUNTED_BYTES_MAX) {
            unsent.startWaiting();
            unsent.add(count);
        }
        if (earlyBytes.readableBytes() >= EARLY_BYTES_PAUSE) {
            channel.config().setAutoRead(false);
        }
        if (!hasSpoken && earlyBytes.isReadable()) {
            hasSpoken = true;
            dispatch();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (isSettled || !origin.lingers()) {
            settle();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("The connection from {} failed before it reached an engine", clientAddress(), failure);
        var _ = context.close();
    }

    /** Closes the connection. May be called from any thread. */
    void abort() {
        Network.execute(channel, this::close);
    }

    void close() {
        settle();
        if (login != null) {
            login.refuse();
        }
        var context = channel.pipeline().context(this);
        var isCoreClient = context != null && CoreHandshakeRefusal.replace(context, earlyBytes);
        if (isCoreClient && router.isClosed()) {
            // The ports are closed, so the connections that stay open a little longer cannot accumulate.
            BackgroundTasks.after(channel.eventLoop(), CoreHandshakeRefusal.TIME_MAX, () -> Network.abort(channel));
        } else {
            channel.unsafe().close(channel.voidPromise());
        }
    }

    /** Stops following the route. */
    void settle() {
        if (!isSettled) {
            stopWaiting();
            origin.cancel();
        }
    }

    boolean isSettled() {
        return isSettled;
    }

    private void stopWaiting() {
        isSettled = true;
        router.held().remove(this);
        unsent.close();
    }

    ShardRouter shard() {
        return Objects.requireNonNull(shard, "the login has not been read");
    }

    Channel channel() {
        return channel;
    }

    /** Returns whether the client has sent anything after its TLS handshake. */
    boolean hasSpoken() {
        return hasSpoken;
    }

    /** Notes that the client has sent its first bytes to the node that relays it. */
    void spokeElsewhere() {
        hasSpoken = true;
    }

    String clientAddress() {
        var identity = client;
        return identity == null ? String.valueOf(ProxyProtocolUtil.getRemoteAddress(channel)) : identity.address();
    }
}
