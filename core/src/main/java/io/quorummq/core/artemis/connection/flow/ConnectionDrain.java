/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.extension.WriteCompletion;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes one client connection so that each of its requests was either answered or never executed. It discards further
 * input, waits for the responses to everything that was read, and then ends the output. It adds nothing to the
 * connection's pipeline until it is started. The steps run on the connection's event loop.
 */
public final class ConnectionDrain {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionDrain.class);
    private static final AttributeKey<ConnectionDrain> DRAIN = AttributeKey.valueOf(ConnectionDrain.class, "drain");
    private static final AttributeKey<Boolean> RELAYED = AttributeKey.valueOf(ConnectionDrain.class, "relayed");

    /**
     * The time that a client gets to react. The Artemis client, for example, replaces a response with an error if it
     * handles the close before the waiting thread has woken up.
     */
    private static final Duration GRACE = Duration.ofMillis(100);

    private static final Duration POLL_PERIOD = Duration.ofMillis(5);

    private final Channel channel;
    private final ReadThrottle throttle;
    private final ProtocolInput input;
    private final Executor pool;
    private final Duration timeout;
    private final DrainHandler handler;
    private final Set<ServerSession> sessions = ConcurrentHashMap.newKeySet(1);
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile @Nullable OperationContext protocolWrites;

    private ConnectionDrain(Channel channel, ReadThrottle throttle, Executor pool, Duration timeout) {
        this.channel = channel;
        this.throttle = throttle;
        this.input = throttle.input();
        this.pool = pool;
        this.timeout = timeout;
        this.handler = new DrainHandler(input);
    }

    static ConnectionDrain install(Channel channel, ReadThrottle throttle, Executor pool, Duration timeout) {
        var drain = new ConnectionDrain(channel, throttle, pool, timeout);
        channel.attr(DRAIN).set(drain);
        return drain;
    }

    /** Returns an empty result if the connection is not a network connection of a client. */
    public static Optional<ConnectionDrain> of(@Nullable RemotingConnection connection) {
        return connection != null && connection.getTransportConnection() instanceof NettyConnection netty
                ? of(netty.getChannel())
                : Optional.empty();
    }

    /** Returns an empty result until the client's protocol is known. */
    public static Optional<ConnectionDrain> of(Channel channel) {
        return Optional.ofNullable(channel.attr(DRAIN).get());
    }

    /** Returns whether the connection ends because of a planned stop. */
    public static boolean hasStarted(Connection transport) {
        return transport instanceof NettyConnection netty
                && of(netty.getChannel()).filter(drain -> drain.isStarted.get()).isPresent();
    }

    /** Notes that the peer is another node, which closes the channel when it has read the end of the output. */
    public static void markRelayed(Channel channel) {
        channel.attr(RELAYED).set(true);
    }

    /** Returns whether the connection's sessions must stay open until Artemis stops. */
    public static boolean endsWithEngine(RemotingConnection connection) {
        return of(connection).filter(drain -> drain.handler.hidesClose()).isPresent();
    }

    /** Names the context in which the protocol's responses wait for storage, if it is not that of a session. */
    public void followWritesOf(OperationContext context) {
        protocolWrites = context;
    }

    Set<ServerSession> sessions() {
        return sessions;
    }

    /** Works like {@link #start}, but Artemis does not learn of the close, which it would take for the client's failure. */
    void startForEngineStop() {
        handler.hideClose();
        start();
    }

    /** Starts the drain unless that was done. The connection closes within the timeout. May be called on any thread. */
    public void start() {
        if (!isStarted.getAndSet(true)) {
            onLoop(this::begin);
        }
    }

    private void begin() {
        channel.pipeline().addFirst(handler);
        after(timeout, this::abort);
        after(GRACE, handler::discardInput);
        var finished = until(handler::tryDiscardInput)
                .thenCompose(discarding -> until(input::hasExecutedRequests))
                // A message that needs no acknowledgement would be lost if it followed the end of the output.
                .thenRunAsync(() -> sessions.forEach(ServerSession::stop), pool)
                .thenCompose(stopped -> responses())
                .thenCompose(sent -> pause(GRACE.minus(throttle.sinceLastFlush())))
                // A completion may have started more work, such as a send that had been waiting for memory.
                .thenCompose(paused -> responses());
        BackgroundTasks.logFailure(finished.thenRunAsync(this::endOutput, this::onLoop), "draining " + channel);
    }

    /** Completes when the socket has accepted the responses to all requests so far. */
    private CompletableFuture<Void> responses() {
        return until(input::hasExecutedRequests)
                .thenCompose(executed -> CompletableFuture.allOf(Stream.concat(
                                sessions.stream().map(ServerSession::getSessionContext),
                                Stream.ofNullable(protocolWrites))
                        .map(WriteCompletion::whenEnded)
                        .toArray(CompletableFuture[]::new)))
                .thenCompose(stored -> until(() -> input.flushResponses() && handler.flushOutput()));
    }

    /** An idle client may not be reading at all. It is not waited for, and the kernel still delivers what it has. */
    private void endOutput() {
        var mustWait = handler.hasWritten() || channel.hasAttr(RELAYED);
        handler.endOutput();
        if (!mustWait) {
            after(GRACE, () -> {
                if (!handler.hasDiscarded()) {
                    abort();
                }
            });
        }
    }

    /** Closes the socket and discards unsent data. May be called on any thread. */
    void abort() {
        onLoop(() -> channel.unsafe().close(channel.voidPromise()));
    }

    /** Checks the condition after the tasks that the event loop already has, which may write responses. */
    private CompletableFuture<Void> until(BooleanSupplier condition) {
        var holds = new CompletableFuture<Void>();
        onLoop(() -> poll(condition, holds));
        return holds;
    }

    private void poll(BooleanSupplier condition, CompletableFuture<Void> holds) {
        if (condition.getAsBoolean()) {
            holds.complete(null);
        } else {
            after(POLL_PERIOD, () -> poll(condition, holds));
        }
    }

    private CompletableFuture<Void> pause(Duration time) {
        var over = new CompletableFuture<Void>();
        after(time, () -> over.complete(null));
        return over;
    }

    private void after(Duration time, Runnable step) {
        onLoop(() -> BackgroundTasks.after(channel.eventLoop(), time, () -> runIfOpen(step)));
    }

    private void onLoop(Runnable step) {
        try {
            channel.eventLoop().execute(() -> runIfOpen(step));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The thread of {} has stopped", channel, stopped);
        }
    }

    private void runIfOpen(Runnable step) {
        if (channel.isOpen()) {
            step.run();
        }
    }
}
