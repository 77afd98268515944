/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.quorummq.core.artemis.connection.flow.OffloadedInput;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** Counts the resources that one client connection holds, and enforces the per-connection and broker-wide limits. */
public final class ConnectionUsage {
    /**
     * The number of rejected requests after which a connection is closed. Artemis retains some memory for each one
     * until the connection closes.
     */
    private static final int REJECTIONS_MAX = 100;

    /** The delay before closing, which lets the last error reach the client. */
    private static final Duration CLOSE_DELAY = Duration.ofMillis(100);

    private final ActiveMQServer server;
    private final RemotingConnection connection;
    private final ResourceLimits limits;
    private final RejectionRecorder rejections;
    private final LimitCounters ofBroker;
    private final LimitCounters own;
    private final AtomicInteger rejected = new AtomicInteger();

    /** Artemis counts messages by producer and consumer, and forgets them when these close. */
    private final AtomicLong sent = new AtomicLong();

    private final AtomicLong deliveredToClosedConsumers = new AtomicLong();

    /**
     * The names of the connection's temporary and non-durable queues and addresses. Some may have been deleted since.
     */
    private final Set<SimpleString> queues = ConcurrentHashMap.newKeySet();

    private final AtomicReference<@Nullable ActiveMQException> rejectedSend = new AtomicReference<>();
    private boolean isLoggedIn;

    ConnectionUsage(
            ActiveMQServer server,
            RemotingConnection connection,
            ResourceLimits limits,
            RejectionRecorder rejections,
            LimitCounters ofBroker) {
        this.server = server;
        this.connection = connection;
        this.limits = limits;
        this.rejections = rejections;
        this.ofBroker = ofBroker;
        this.own = new LimitCounters(limits);
    }

    /** Counts the connection, once, until it closes. */
    synchronized void logIn() throws ActiveMQException {
        if (isLoggedIn) {
            return;
        }
        try {
            if (isMqtt()) {
                // Check in advance, because the single session of an MQTT connection cannot be rejected safely later.
                acquire(LimitedResource.SESSION);
                release(LimitedResource.SESSION);
            }
            if (!ofBroker.tryIncrement(ResourceLimit.CONNECTIONS)) {
                throw reject(ResourceLimit.CONNECTIONS);
            }
        } catch (LimitExceededException e) {
            throw rejectLogin(e);
        }
        isLoggedIn = true;
        whenClosed(() -> ofBroker.add(ResourceLimit.CONNECTIONS, -1));
    }

    /** Reports a limit that prevents the login, and returns the exception to throw to Artemis. */
    public ActiveMQException rejectLogin(LimitExceededException error) {
        countRejection();
        channel().ifPresent(channel -> ErrorFrames.send(connection.getProtocolName(), channel, error, true));
        // The client has already received its error. Artemis would log any other exception type for each MQTT client.
        return isMqtt() ? new ActiveMQSecurityException(error.reason()) : error;
    }

    /** Keeps the reason why a send was rejected for STOMP, whose error frame Artemis would build without it. */
    public void noteRejectedSend(ActiveMQException rejection) {
        rejectedSend.set(rejection);
    }

    /** Returns and forgets what {@link #noteRejectedSend} has kept. */
    public Optional<ActiveMQException> takeRejectedSend() {
        return Optional.ofNullable(rejectedSend.getAndSet(null));
    }

    private boolean isMqtt() {
        return ErrorFrames.isMqtt(connection.getProtocolName());
    }

    /** Acquires one unit of a resource. The caller must {@link #release} it. */
    public void acquire(LimitedResource resource) throws LimitExceededException {
        if (!own.tryIncrement(resource.ofConnection())) {
            throw reject(resource.ofConnection());
        }
        if (!ofBroker.tryIncrement(resource.ofBroker())) {
            own.add(resource.ofConnection(), -1);
            throw reject(resource.ofBroker());
        }
    }

    public void release(LimitedResource resource) {
        own.add(resource.ofConnection(), -1);
        ofBroker.add(resource.ofBroker(), -1);
    }

    /** Counts a rejected request that leaves memory behind, and closes the connection if it has made too many. */
    public void countRejection() {
        if (rejected.incrementAndGet() == REJECTIONS_MAX) {
            BackgroundTasks.after(server.getScheduledPool(), CLOSE_DELAY, this::close);
        }
    }

    public void countSent() {
        sent.incrementAndGet();
    }

    public long sent() {
        return sent.get();
    }

    public void countClosedConsumer(long delivered) {
        deliveredToClosedConsumers.addAndGet(delivered);
    }

    public long deliveredToClosedConsumers() {
        return deliveredToClosedConsumers.get();
    }

    /** Returns whether the client uses TLS, with this node or with the node that relays its connection. */
    public boolean isTls() {
        return channel()
                .map(channel -> channel.pipeline().get(SslHandler.class))
                .isPresent();
    }

    /** Counts a temporary or non-durable queue or address that is about to be created; a queue and its address count once. */
    public void addQueue(SimpleString name) throws LimitExceededException {
        var max = limits.max(ResourceLimit.CONNECTION_QUEUES);
        if (!queues.contains(name) && queues.size() >= max && countQueues() >= max) {
            throw reject(ResourceLimit.CONNECTION_QUEUES);
        }
        queues.add(name);
    }

    /** Counts the queues that still exist. Looking up the names covers every way in which a queue can be deleted. */
    private long countQueues() {
        queues.removeIf(name -> server.locateQueue(name) == null && server.getAddressInfo(name) == null);
        return queues.size();
    }

    long used(ResourceLimit limit) {
        return limit == ResourceLimit.CONNECTION_QUEUES ? countQueues() : own.get(limit);
    }

    LimitExceededException reject(ResourceLimit limit) {
        return rejections.reject(limit, connection.getRemoteAddress());
    }

    /** Sends the error directly to a client for whose protocol Artemis would omit it, and returns the error. */
    public LimitExceededException reportToClient(LimitExceededException error) {
        channel().ifPresent(channel -> ErrorFrames.send(connection.getProtocolName(), channel, error, false));
        return error;
    }

    /** Runs the action once when the connection has closed and its last input has been handled, which may be at once. */
    public void whenClosed(Runnable action) {
        var channel = channel();
        if (channel.isPresent()) {
            var _ = channel.get().closeFuture().addListener(closed -> OffloadedInput.afterInput(channel.get(), action));
        } else {
            var isDone = new AtomicBoolean();
            connection.addCloseListener(() -> {
                if (!isDone.getAndSet(true)) {
                    action.run();
                }
            });
        }
    }

    private void close() {
        var transport = connection.getTransportConnection();
        if (transport != null) {
            transport.forceClose();
        }
    }

    public RemotingConnection connection() {
        return connection;
    }

    Optional<Channel> channel() {
        return connection.getTransportConnection() instanceof NettyConnection netty
                ? Optional.of(netty.getChannel())
                : Optional.empty();
    }
}
