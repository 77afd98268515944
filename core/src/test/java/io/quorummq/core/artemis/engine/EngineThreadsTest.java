/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.thread.LazyWakeupThreadPool;
import java.nio.file.Path;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.plugin.impl.LoggingActiveMQServerPlugin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EngineThreadsTest {
    @TempDir
    Path home;

    @Test
    void engineUsesItsOwnThreadPoolByDefault() {
        try (var engine = TestEngine.inMemory(home)) {
            assertThat(engine.engine().server().getThreadPool()).isInstanceOf(LazyWakeupThreadPool.class);
            assertThat(engine.engine().server().getServiceRegistry().getPageExecutorService())
                    .isInstanceOf(LazyWakeupThreadPool.class);
        }
    }

    @Test
    void artemisKeepsItsPoolWhenUserPluginIsConfigured() {
        var configuration = new ConfigurationImpl();
        configuration.registerBrokerPlugin(new LoggingActiveMQServerPlugin());
        var server = new ActiveMQServerImpl(configuration);

        new EngineThreads(server).close();

        assertThat(server.getServiceRegistry().getExecutorService()).isNull();
        assertThat(server.getServiceRegistry().getPageExecutorService()).isNull();
    }
}
