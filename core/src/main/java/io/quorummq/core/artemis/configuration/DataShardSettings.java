/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.invm.InVMAcceptorFactory;

/**
 * Adapts {@code broker.xml} for the engine of a shard other than 0. Everything that may exist only once in a process or
 * a cluster is left to shard 0. The broker keeps its name, because clients can see it.
 */
public final class DataShardSettings {
    private DataShardSettings() {}

    /** Names something in the configuration that only the tenants on shard 0 can use, if there is any. */
    public static Optional<String> featureOfShardZero(Configuration artemis) {
        if (!artemis.getFederationConfigurations().isEmpty()) {
            return Optional.of("federation");
        }
        if (!artemis.getAMQPConnection().isEmpty()) {
            return Optional.of("an AMQP broker connection");
        }
        if (!artemis.getConnectorServiceConfigurations().isEmpty()) {
            return Optional.of("a connector service");
        }
        return artemis.getAcceptorConfigurations().stream()
                .filter(DataShardSettings::isInVm)
                .findAny()
                .map(acceptor -> "the in-VM acceptor " + acceptor.getName());
    }

    private static boolean isInVm(TransportConfiguration acceptor) {
        return InVMAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName());
    }

    static void applyTo(Configuration artemis, int shard) {
        artemis.setConnectorServiceConfigurations(new ArrayList<>())
                .clearAMQPConnectionConfigurations()
                .clearClusterConfigurations()
                .setJMXDomain(artemis.getJMXDomain() + ".shard" + shard);
        artemis.getFederationConfigurations().clear();
        artemis.getLockCoordinatorConfigurations().clear();

        var acceptors = new LinkedHashSet<TransportConfiguration>();
        for (var acceptor : artemis.getAcceptorConfigurations()) {
            if (!isInVm(acceptor)) {
                acceptor.setLockCoordinator(null);
                acceptors.add(acceptor);
            }
        }
        artemis.setAcceptorConfigurations(acceptors);

        artemis.setJournalDirectory(ofShard(artemis.getJournalDirectory(), shard))
                .setBindingsDirectory(ofShard(artemis.getBindingsDirectory(), shard))
                .setPagingDirectory(ofShard(artemis.getPagingDirectory(), shard))
                .setLargeMessagesDirectory(ofShard(artemis.getLargeMessagesDirectory(), shard));
    }

    private static String ofShard(String directory, int shard) {
        var path = Path.of(directory);
        return path.resolveSibling("shard-" + shard).resolve(path.getFileName()).toString();
    }
}
