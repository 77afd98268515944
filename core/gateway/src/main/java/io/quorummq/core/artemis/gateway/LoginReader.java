/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorummq.core.artemis.gateway.login.LoginScanner;
import io.quorummq.core.artemis.gateway.login.PresentedLogin;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.thread.BackgroundTasks;

/**
 * Reads a connection up to its login, tells the {@link PendingConnection} behind it the shard, and removes itself. A
 * connection without a recognizable login counts as anonymous. An external user is authenticated here to learn its
 * tenant, and again by the engine. All state is confined to the channel's event loop.
 */
final class LoginReader extends ChannelInboundHandlerAdapter {
    /** The limit for responses that the socket has not accepted because the client does not read them. */
    private static final int UNSENT_BYTES_MAX = 16 << 10;

    private final PendingConnection connection;
    private final LoginScanner scanner;
    private final LoginRouting routing;
    private final Router router;
    private int unsentBytes;
    private boolean isIdle;
    private boolean isFinished;

    LoginReader(PendingConnection connection, LoginScanner scanner, LoginRouting routing, Router router) {
        this.connection = connection;
        this.scanner = scanner;
        this.routing = routing;
        this.router = router;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        router.awaitingLogin().add(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        isFinished = true;
        router.awaitingLogin().remove(this);
        router.idle().remove(this);
        router.overdue().remove(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        var responses = Unpooled.buffer(0);
        var login = scanner.read(bytes, responses);
        bytes.release();
        var count = responses.readableBytes();
        if (count > 0) {
            unsentBytes += count;
            var _ = context.writeAndFlush(responses).addListener(sent -> unsentBytes -= count);
        }
        if (login.isPresent()) {
            routeTo(login.get());
        } else if (unsentBytes > UNSENT_BYTES_MAX) {
            routeTo(PresentedLogin.NONE);
        } else if (isIdle) {
            router.idle().renew(this);
        }
    }

    /** Ends the usual wait for a login. May be called from any thread. */
    void loginIsLate() {
        Network.execute(connection.channel(), () -> {
            if (!isFinished && scanner.mayIdle()) {
                isIdle = true;
                router.held().remove(connection);
                router.idle().add(this);
                connection.dispatch();
            } else {
                becomeOverdue();
            }
        });
    }

    /** Ends the wait of an idle connection. May be called from any thread. */
    void giveUp() {
        Network.execute(connection.channel(), this::becomeOverdue);
    }

    private void becomeOverdue() {
        if (isFinished) {
            return;
        }
        if (router.takeAnonymousTurn()) {
            routeTo(PresentedLogin.NONE);
        } else {
            holdAgain();
            router.overdue().add(this);
        }
    }

    private void holdAgain() {
        if (isIdle && !connection.isSettled()) {
            router.held().add(connection);
        }
        isIdle = false;
    }

    /** Routes the connection without a login. May be called from any thread. */
    void routeAsAnonymous() {
        Network.execute(connection.channel(), () -> routeTo(PresentedLogin.NONE));
    }

    private void routeTo(PresentedLogin login) {
        if (isFinished) {
            return;
        }
        finish();
        holdAgain();
        var request = connection.requestOf(login);
        if (routing.externalLogins().handles(request)) {
            BackgroundTasks.whenDone(
                    routing.externalLogins().logIn(request, connection.clientAddress()),
                    (result, never) -> Network.execute(connection.channel(), () -> routeExternal(result)));
        } else {
            var user = login.user();
            connection.routeTo(
                    () -> router.shard(user.isEmpty() ? routing.defaultTenantShard() : routing.shardOf(user)));
        }
    }

    /** Shard 0 gets the logins that were not accepted, because only an engine can reject them in their protocol. */
    private void routeExternal(LoginResult result) {
        connection.routeTo(() -> router.shard(
                result instanceof LoginResult.Accepted accepted
                        ? routing.shardOf(accepted.credential().tenant())
                        : 0));
    }

    /** Prepares for closing the connection, which then has all bytes that are still unanswered. */
    void refuse() {
        if (!isFinished) {
            finish();
        }
        var refusal = scanner.refusal();
        if (refusal.isReadable()) {
            var _ = connection.channel().writeAndFlush(refusal);
        }
    }

    private void finish() {
        isFinished = true;
        var pipeline = connection.channel().pipeline();
        var context = pipeline.context(this);
        context.fireChannelRead(scanner.finish(handler -> pipeline.addBefore(context.name(), null, handler)));
        pipeline.remove(this);
    }

    PendingConnection connection() {
        return connection;
    }
}
