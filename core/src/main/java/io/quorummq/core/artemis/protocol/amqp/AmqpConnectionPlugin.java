/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.tenant.SendRateLimits;
import io.quorummq.core.memory.MemoryBudget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Installs QuorumMQ's event handlers on every new AMQP connection. For each event, they run after Artemis' own
 * handlers.
 */
public final class AmqpConnectionPlugin implements ActiveMQServerConnectionPlugin {
    private final BiConsumer<ServerConsumer, MessageReference> refusals;
    private final Duration coalescing;
    private final BiFunction<RemotingConnection, @Nullable SimpleString, SendRateLimits> rates;
    private final RemoteEngine remote;
    private final ResourceLimitEngine limits;
    private final Semaphore busyConnections;
    private final SendPolicy policy;
    private final InstantSource clock;

    /**
     * Creates the plugin.
     *
     * @param refusals is notified when a consumer rejects a message and does not want it redelivered
     * @param coalescing the interval between reads from a streaming client, or zero to read immediately
     */
    public AmqpConnectionPlugin(
            BiConsumer<ServerConsumer, MessageReference> refusals,
            Duration coalescing,
            BiFunction<RemotingConnection, @Nullable SimpleString, SendRateLimits> rates,
            SendPolicy policy,
            RemoteEngine remote,
            ResourceLimitEngine limits,
            MemoryBudget budget,
            InstantSource clock) {
        this.clock = clock;
        this.remote = remote;
        this.limits = limits;
        this.busyConnections = FrameBufferSizer.busyConnections(budget);
        this.rates = rates;
        this.policy = policy;
        this.coalescing = coalescing;
        this.refusals = refusals;
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection instanceof ActiveMQProtonRemotingConnection amqp) {
            var context = amqp.getAmqpConnection();
            ValidatingFrameDecoder.install(context.getHandler().getTransport());
            context.addEventHandler(new LinkSelectorRewriter());
            var steps = new BlockingSteps(context);
            context.addEventHandler(new DrainingSenderInstaller(amqp, refusals, remote, steps, clock));
            context.addEventHandler(
                    new LinkRoutingHandler(context, address -> rates.apply(connection, address), policy, remote));
            context.addEventHandler(new CoordinatorInstaller(context));
            context.addEventHandler(new IdleTimeoutHandler(context));
            var usage = limits.of(connection);
            var endpoints = new EndpointLimits(context, usage, limits);
            context.addEventHandler(endpoints);
            if (amqp.getTransportConnection() instanceof NettyConnection netty) {
                context.addEventHandler(new RedirectHandler(context, netty.getChannel()));
            }
            context.addEventHandler(new SoleConnectionCheck(context, remote, steps));
            context.addEventHandler(steps);
            usage.whenClosed(() -> context.runLater(endpoints::releaseAll));
            if (context.getSaslClientFactory() == null
                    && amqp.getTransportConnection() instanceof NettyConnection netty) {
                context.addEventHandler(
                        new FrameBufferSizer(context.getHandler().getTransport(), netty.getChannel(), busyConnections));
            }
            if (!coalescing.isZero() && amqp.getTransportConnection() instanceof NettyConnection netty) {
                context.addEventHandler(new ReadCoalescingHandler(context, netty.getChannel(), coalescing));
            }
            context.runNow(new SaslFailureHandler(amqp));
        }
    }
}
