/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.connection.flow.OffloadedInput;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompProtocolManager;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Installs a {@link StompFrameHandler} on every STOMP connection in place of Artemis' own handler. */
public final class StompConnectionPlugin implements ActiveMQServerConnectionPlugin {
    /** The acceptor option that makes {@code /queue/} and {@code /topic/} prefixes even if a stored name begins with them. */
    private static final String PREFIXES_OPTION = "stompPrefixes";

    private final ResourceLimitEngine limits;
    private final long frameBytesMax;
    private final Predicate<String> storesAsSent;
    private final FeatureLevel level;

    /** The options of each acceptor that has had a STOMP client. */
    private final Map<StompProtocolManager, StompOptions> prepared = new HashMap<>();

    /** Creates the plugin. See {@link StompOptions} for the parameters. */
    public StompConnectionPlugin(
            ResourceLimitEngine limits, long frameBytesMax, Predicate<String> storesAsSent, FeatureLevel level) {
        this.limits = limits;
        this.frameBytesMax = frameBytesMax;
        this.storesAsSent = storesAsSent;
        this.level = level;
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection instanceof StompConnection stomp) {
            new StompFrameHandler(stomp, limits, prepare(stomp), inputExecutorOf(stomp)).install();
        }
    }

    /** Runs a task on the thread that handles the connection's frames, between two of them. */
    public static void afterCurrentFrame(StompConnection connection, Runnable task) {
        ((StompFrameHandler) connection.getFrameHandler()).input().execute(task);
    }

    private static Executor inputExecutorOf(StompConnection connection) {
        var server = connection.getManager().getServer();
        var transport = connection.getTransportConnection();
        return CredentialSecurityManager.of(server).owners().hasRanges() && transport instanceof NettyConnection netty
                ? OffloadedInput.install(
                        connection, netty, server.getExecutorFactory().getExecutor())
                : task -> transport.getEventLoop().execute(task);
    }

    /** Sets up the acceptor before its first session is created. */
    private synchronized StompOptions prepare(StompConnection connection) {
        return prepared.computeIfAbsent(connection.getManager(), manager -> {
            // Artemis shares a plain HashMap among the threads of all connections.
            ArtemisFields.STOMP_SESSIONS.set(manager, new ConcurrentHashMap<>());
            var isRequested = manager.getServer().getConfiguration().getAcceptorConfigurations().stream()
                    .filter(acceptor -> acceptor.getName()
                            .equals(connection.getAcceptorUsed().getName()))
                    .map(acceptor -> acceptor.getCombinedParams().get(PREFIXES_OPTION))
                    .anyMatch(value -> Boolean.parseBoolean(String.valueOf(value)));
            var prefixes = manager.getPrefixes();
            var implied = Stream.of(StompDestinations.QUEUE_PREFIX, StompDestinations.TOPIC_PREFIX)
                    .filter(prefix -> !isRequested && !prefixes.containsKey(SimpleString.of(prefix)))
                    .toList();
            prefixes.putIfAbsent(SimpleString.of(StompDestinations.QUEUE_PREFIX), RoutingType.ANYCAST);
            prefixes.putIfAbsent(SimpleString.of(StompDestinations.TOPIC_PREFIX), RoutingType.MULTICAST);
            return new StompOptions(frameBytesMax, implied, storesAsSent, level);
        });
    }
}
