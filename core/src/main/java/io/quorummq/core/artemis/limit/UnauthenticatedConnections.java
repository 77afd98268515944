/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.connection.handshake.DisabledProtocols;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.core.protocol.ProtocolHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of sockets whose clients have not logged in, from the moment they are accepted. A new socket is
 * never rejected, because idle sockets could then lock out all clients; the oldest is closed instead. While logins are
 * making progress, sockets may also use the unused part of {@code connections-max}, so that all clients can reconnect
 * at once after a failover.
 */
final class UnauthenticatedConnections {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(60);

    private final ActiveMQServer server;
    private final ResourceLimits limits;
    private final RejectionRecorder rejections;
    private final LimitCounters ofBroker;
    private final InstantSource clock;

    /** The time at which each socket was accepted, oldest first. */
    private final Map<Channel, Long> acceptedMillis = new LinkedHashMap<>();

    private long lastLoginMillis;

    UnauthenticatedConnections(
            ActiveMQServer server,
            ResourceLimits limits,
            RejectionRecorder rejections,
            LimitCounters ofBroker,
            InstantSource clock) {
        this.server = server;
        this.limits = limits;
        this.rejections = rejections;
        this.ofBroker = ofBroker;
        this.clock = clock;
    }

    /**
     * Starts tracking an acceptor's sockets. Must be called before the acceptor opens. Artemis notifies plugins of a
     * socket only once it knows the protocol.
     */
    void watch(NettyAcceptor acceptor) {
        var protocols = acceptor.getProtocolHandler().getProtocolMap();
        var disabled = new DisabledProtocols(acceptor.getName(), protocols.keySet(), clock);
        ArtemisFields.ACCEPTOR_PROTOCOL_HANDLER.set(
                acceptor, new ProtocolHandler(protocols, acceptor, server.getScheduledPool()) {
                    @Override
                    public void addAllHandlers(ChannelPipeline pipeline) {
                        var channel = pipeline.channel();
                        pipeline.addLast(
                                new HandshakeSizeLimit(() -> connectionOf(channel) != null), disabled.newHandler());
                        super.addAllHandlers(pipeline);
                        add(channel);
                    }
                });
    }

    private void add(Channel channel) {
        var evicted = new ArrayList<Channel>();
        synchronized (this) {
            acceptedMillis.put(channel, clock.millis());
            var free = limits.max(ResourceLimit.CONNECTIONS) - ofBroker.get(ResourceLimit.CONNECTIONS);
            removeOldest(
                    Math.max(limits.max(ResourceLimit.UNAUTHENTICATED_CONNECTIONS), free), Long.MAX_VALUE, evicted);
        }
        var _ = channel.closeFuture().addListener(closed -> remove(channel));
        evicted.forEach(this::close);
    }

    synchronized void loggedIn(Channel channel) {
        if (acceptedMillis.remove(channel) != null) {
            lastLoginMillis = clock.millis();
        }
    }

    private synchronized void remove(Channel channel) {
        acceptedMillis.remove(channel);
    }

    /** Closes the sockets above the limit whose grace period has ended, and those that missed the login timeout. */
    void check() {
        var now = clock.millis();
        var evicted = new ArrayList<Channel>();
        synchronized (this) {
            var patience = now - lastLoginMillis < GRACE_PERIOD.toMillis() ? LOGIN_TIMEOUT : GRACE_PERIOD;
            removeOldest(limits.max(ResourceLimit.UNAUTHENTICATED_CONNECTIONS), now - patience.toMillis(), evicted);
            acceptedMillis.forEach((channel, accepted) -> {
                if (accepted <= now - LOGIN_TIMEOUT.toMillis() && !isCore(channel)) {
                    evicted.add(channel);
                }
            });
        }
        evicted.forEach(this::close);
    }

    /**
     * Returns whether the socket belongs to a core client. Such a client logs in with its first session, which it may
     * create long after connecting.
     */
    private boolean isCore(Channel channel) {
        var connection = connectionOf(channel);
        return connection != null && SessionUsage.CORE.equals(connection.getProtocolName());
    }

    /** Returns the socket's connection, or null until the protocol is known. */
    private @Nullable RemotingConnection connectionOf(Channel channel) {
        return server.getRemotingService().getConnection(channel.id());
    }

    private void removeOldest(long keep, long acceptedByMillis, List<Channel> removed) {
        var oldestFirst = acceptedMillis.entrySet().iterator();
        while (acceptedMillis.size() > keep) {
            var oldest = oldestFirst.next();
            if (oldest.getValue() > acceptedByMillis) {
                return;
            }
            removed.add(oldest.getKey());
            oldestFirst.remove();
        }
    }

    private void close(Channel channel) {
        rejections.reject(
                ResourceLimit.UNAUTHENTICATED_CONNECTIONS, String.valueOf(ProxyProtocolUtil.getRemoteAddress(channel)));
        var _ = channel.close();
    }

    synchronized long size() {
        return acceptedMillis.size();
    }
}
