/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.message.selector.CoreSelectorInterceptor;
import io.quorummq.core.thread.LazyWakeupThreadPool;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.ActiveMQThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the engine's thread pools. Few threads are kept active, because waking a thread costs more than processing
 * a message.
 */
final class EngineThreads {
    private static final Logger LOG = LoggerFactory.getLogger(EngineThreads.class);
    private static final int STOP_SECONDS_MAX = 10;

    /**
     * The number of network threads. Artemis defaults to three per processor. At least two are needed, because a thread
     * blocks while a client's queue is being created.
     */
    private static final int NETWORK_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final LazyWakeupThreadPool pool;

    /** Configures the threads of a server that has not started and does not yet have QuorumMQ's plugins. */
    EngineThreads(ActiveMQServer server) {
        var configuration = server.getConfiguration();
        var most = configuration.getThreadPoolMaxSize();
        pool = new LazyWakeupThreadPool(
                LazyWakeupThreadPool.HALF_THE_PROCESSORS,
                most < 0 ? Integer.MAX_VALUE : most,
                new ActiveMQThreadFactory(configuration.getName(), true, EngineThreads.class.getClassLoader()));
        if (!hasUserCode(configuration)) {
            server.getServiceRegistry().setExecutorService(pool);
            limitNetworkThreads(configuration);
            replacePagingPool(server);
        }
    }

    /** Artemis shuts this pool down itself. It can report executor metrics only for its own kind of pool. */
    private static void replacePagingPool(ActiveMQServer server) {
        var configuration = server.getConfiguration();
        var metrics = configuration.getMetricsConfiguration();
        if (metrics == null || !metrics.isExecutorServices()) {
            var most = configuration.getPageMaxConcurrentIO();
            server.getServiceRegistry()
                    .setPageExecutorService(new LazyWakeupThreadPool(
                            LazyWakeupThreadPool.HALF_THE_PROCESSORS,
                            most <= 0 ? Integer.MAX_VALUE : most,
                            new ActiveMQThreadFactory(
                                    "paging-" + configuration.getName(), true, EngineThreads.class.getClassLoader())));
        }
    }

    /**
     * Returns whether user-supplied plugins, interceptors or transformers are configured. Such code may block on a
     * database for every message, which is indistinguishable from useful work, so Artemis' large default pools are
     * kept.
     */
    private static boolean hasUserCode(Configuration configuration) {
        return !configuration.getBrokerPlugins().isEmpty()
                || !configuration.getOutgoingInterceptorClassNames().isEmpty()
                || !List.of(CoreSelectorInterceptor.class.getName())
                        .containsAll(configuration.getIncomingInterceptorClassNames())
                || configuration.getDivertConfigurations().stream()
                        .anyMatch(divert -> divert.getTransformerConfiguration() != null);
    }

    private static void limitNetworkThreads(Configuration configuration) {
        // Rebuild the set, because an acceptor's parameters are part of its hash code.
        var acceptors = new LinkedHashSet<TransportConfiguration>();
        for (var acceptor : configuration.getAcceptorConfigurations()) {
            if (NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())
                    && !acceptor.getParams().containsKey("nioRemotingThreads")) {
                acceptor.getParams().putIfAbsent(TransportConstants.REMOTING_THREADS_PROPNAME, NETWORK_THREADS);
            }
            acceptors.add(acceptor);
        }
        configuration.setAcceptorConfigurations(acceptors);
    }

    /** Returns whether {@link #close} has been called and the pool's threads have ended. */
    boolean isTerminated() {
        return pool.isTerminated();
    }

    /** Shuts down the pool in the same way that Artemis shuts down its own. */
    void close() {
        try {
            if (!pool.shutdownAndAwait(Duration.ofSeconds(STOP_SECONDS_MAX))) {
                LOG.warn("Engine threads did not stop within {} s and were interrupted", STOP_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
