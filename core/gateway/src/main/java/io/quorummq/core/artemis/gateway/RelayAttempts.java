/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.util.concurrent.Future;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries to relay a connection that a client opened to this node, until the leader accepts it. The client is held in the
 * meantime, and none of its bytes are forwarded. All state is confined to the client's event loop.
 */
final class RelayAttempts implements PendingConnection.Origin {
    private static final Logger LOG = LoggerFactory.getLogger(RelayAttempts.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    /**
     * A client that disconnects this soon after its first bytes has not given up, but sends without waiting for responses. Its bytes are kept
     * for this long.
     */
    private static final Duration LINGER_TIME = Duration.ofSeconds(1);

    private final PendingConnection connection;
    private final AcceptorSettings acceptor;
    private final Router router;
    private final ThrottledLog log;
    private @Nullable Long spokeNanos;
    private Route.@Nullable Relay target;

    /** The attempt in progress, or the timer that starts the next one. */
    private @Nullable Future<?> step;

    private Duration pause = FIRST_PAUSE;

    RelayAttempts(PendingConnection connection, AcceptorSettings acceptor, Router router, ThrottledLog log) {
        this.connection = connection;
        this.acceptor = acceptor;
        this.router = router;
        this.log = log;
    }

    /** Waits for the client's first bytes, so that a TCP health check does not cost a connection to the leader. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void follow(Route route, ClientIdentity client) {
        if (spokeNanos == null && connection.hasSpoken()) {
            spokeNanos = router.nanoTicker().getAsLong();
        }
        if (route.equals(target)) {
            return;
        }
        cancel();
        var relayClient = router.relayClient();
        if (route == Route.CLOSED) {
            connection.close();
        } else if (route instanceof Route.Relay relay && relayClient != null && connection.hasSpoken()) {
            target = relay;
            pause = FIRST_PAUSE;
            attempt(relayClient, relay, client);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void attempt(RelayClient relayClient, Route.Relay relay, ClientIdentity client) {
        var loop = connection.channel().eventLoop();
        var reply = relayClient.open(loop, relay, connection.shard(), acceptor, client);
        step = reply;
        var _ = reply.addListener(done -> {
            if (step != reply) {
                if (reply.isSuccess()) {
                    Network.abort(reply.getNow().channel());
                }
            } else if (!reply.isSuccess() || !isFinal(reply.getNow(), relay, client)) {
                LOG.debug("Failed to relay {} to {}; will retry", client.address(), relay, reply.cause());
                step = loop.schedule(() -> attempt(relayClient, relay, client), pause.toNanos(), TimeUnit.NANOSECONDS);
                var doubled = pause.multipliedBy(2);
                pause = doubled.compareTo(PAUSE_MAX) < 0 ? doubled : PAUSE_MAX;
            }
        });
    }

    /** Acts on a response, and returns false if the client must still be held. */
    private boolean isFinal(RelayClient.Reply reply, Route.Relay relay, ClientIdentity client) {
        if (connection.updateShard()) {
            Network.abort(reply.channel());
            connection.dispatch();
            return true;
        }
        var response = reply.response();
        if (response.isAccepted() && relay.equals(connection.shard().route())) {
            new RelayPipe(connection.channel(), reply.channel(), relay, client.address(), router, connection.shard())
                    .start(connection.detachForRelay(), response == RelayResponse.ACCEPTED_WITH_CHUNKS);
            return true;
        }
        var _ = reply.channel().close();
        if (response.isAccepted() || response == RelayResponse.NOT_LEADER) {
            return false;
        }
        log.warn(
                "Closed the connection from {} to acceptor '{}', because the leader at {} rejected it: {}",
                client.address(),
                acceptor.name(),
                relay,
                response.meaning());
        connection.close();
        return true;
    }

    @Override
    public void refuse() {
        connection.close();
    }

    @Override
    public void cancel() {
        var canceled = step;
        target = null;
        step = null;
        if (canceled != null) {
            canceled.cancel(false);
        }
    }

    @Override
    public boolean lingers() {
        if (target == null
                || spokeNanos == null
                || router.nanoTicker().getAsLong() - spokeNanos > LINGER_TIME.toNanos()) {
            return false;
        }
        settleAt(router.nanoTicker().getAsLong() + LINGER_TIME.toNanos());
        return true;
    }

    private void settleAt(long deadlineNanos) {
        var left = deadlineNanos - router.nanoTicker().getAsLong();
        if (left > 0) {
            BackgroundTasks.after(
                    connection.channel().eventLoop(), Duration.ofNanos(left), () -> settleAt(deadlineNanos));
        } else {
            connection.settle();
        }
    }

    @Override
    public Optional<String> prepareForEngine(ClientIdentity client) {
        return Optional.empty();
    }
}
