/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.junit.spi.BrokerControl;
import io.quorummq.junit.spi.BrokerRuntime;
import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.ClusterControl;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.qpid.jms.util.FactoryFinder;

/** Starts brokers and clusters in the broker's class loader. The extensions create one instance by reflection. */
public final class IsolatedRuntime implements BrokerRuntime {
    private final List<Path> classPath;

    /** Prepares the libraries of this class loader. Cluster nodes will run with the given class path. */
    public IsolatedRuntime(List<Path> classPath) throws IOException {
        this.classPath = classPath;
        configureLogging();
        isolateQpid();
    }

    /** Names the configuration explicitly, because Log4j would otherwise find the application's. */
    private static void configureLogging() throws IOException {
        var url = Objects.requireNonNull(IsolatedRuntime.class.getResource("embedded-log4j2.properties"));
        var context = ContextClassLoader.enter();
        try (var text = url.openStream()) {
            Configurator.initialize(IsolatedRuntime.class.getClassLoader(), new ConfigurationSource(text, url));
        } finally {
            context.restore();
        }
    }

    /**
     * Qpid JMS looks up its transports through the context class loader, and fails if that has another copy of Qpid JMS.
     * Its connections must otherwise keep the application's loader, which message listeners and object messages need.
     */
    private static void isolateQpid() {
        var standard = FactoryFinder.getObjectFactory();
        FactoryFinder.setObjectFactory(path -> {
            var context = ContextClassLoader.enter();
            try {
                return standard.create(path);
            } finally {
                context.restore();
            }
        });
    }

    @Override
    public BrokerControl startBroker(List<UnaryOperator<String>> edits) throws IOException {
        var installation = new TemporaryInstallation();
        try {
            return EmbeddedNode.start(installation, new TestConfiguration(edits));
        } catch (IOException | RuntimeException | Error e) {
            installation.close();
            throw e;
        }
    }

    @Override
    public ClusterControl startCluster(List<UnaryOperator<String>> edits) throws IOException, InterruptedException {
        var installation = new TemporaryInstallation();
        try {
            return ProcessCluster.start(installation, classPath, new TestConfiguration(edits));
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            installation.close();
            throw e;
        }
    }

    @Override
    public ConnectionFactory connectionFactory(ClientSettings settings) {
        return new QuorumMqConnectionFactory(settings.jmsUrl(), settings.secretId(), settings.secretKey());
    }
}
