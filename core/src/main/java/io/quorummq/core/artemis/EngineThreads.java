/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.selector.CoreSelectors;
import io.quorummq.core.thread.FewAwakePool;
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

/** How many threads an engine keeps busy: few, since each that is woken costs more than a message. */
final class EngineThreads {
    private static final Logger LOG = LoggerFactory.getLogger(EngineThreads.class);
    private static final int STOP_SECONDS_MAX = 10;

    /** Artemis takes three for each processor. Not one alone: it waits while a client's queue is made. */
    private static final int NETWORK_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final FewAwakePool pool;

    /** For a server that has not started, and has no plugins of ours yet. */
    EngineThreads(ActiveMQServer server) {
        var configuration = server.getConfiguration();
        var most = configuration.getThreadPoolMaxSize();
        pool = new FewAwakePool(
                FewAwakePool.HALF_THE_PROCESSORS,
                most < 0 ? Integer.MAX_VALUE : most,
                new ActiveMQThreadFactory(configuration.getName(), true, EngineThreads.class.getClassLoader()));
        if (!hasForeignCode(configuration)) {
            server.getServiceRegistry().setExecutorService(pool);
            limitNetworkThreads(configuration);
        }
    }

    /** It may wait for a database with each message, which looks like work from outside: then Artemis keeps its many threads. */
    private static boolean hasForeignCode(Configuration configuration) {
        return !configuration.getBrokerPlugins().isEmpty()
                || !configuration.getOutgoingInterceptorClassNames().isEmpty()
                || !List.of(CoreSelectors.class.getName()).containsAll(configuration.getIncomingInterceptorClassNames())
                || configuration.getDivertConfigurations().stream()
                        .anyMatch(divert -> divert.getTransformerConfiguration() != null);
    }

    private static void limitNetworkThreads(Configuration configuration) {
        // the settings are part of an acceptor's hash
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

    /** As Artemis ends a pool of its own. */
    void close() {
        try {
            if (!pool.end(Duration.ofSeconds(STOP_SECONDS_MAX))) {
                LOG.warn("Engine threads did not stop within {} s and were interrupted", STOP_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
