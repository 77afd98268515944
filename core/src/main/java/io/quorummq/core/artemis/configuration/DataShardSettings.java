/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.amqpBrokerConnectivity.AMQPMirrorBrokerConnectionElement;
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

    /** Returns why the cluster cannot get another shard, if it has a mirror, which would not copy that shard. */
    public static Optional<String> obstacleToNewShard(Configuration artemis) {
        return mirrorsIn(artemis)
                .findAny()
                .map(mirror -> "broker.xml configures a mirror, which would not copy the new shard;"
                        + " remove it first, and use a standby site instead");
    }

    /** Returns the error for a mirror of all addresses in a cluster with several shards, of which it copies only one. */
    public static Optional<String> incompleteMirror(Configuration artemis, int shardCount) {
        return mirrorsIn(artemis)
                .filter(mirror -> shardCount > 1 && !listsAddresses(mirror))
                .findAny()
                .map(mirror -> "broker.xml configures a mirror of all addresses, but it would copy only the first of "
                        + shardCount + " shards; use a standby site instead, or list addresses of shard 0 in its"
                        + " address-filter");
    }

    private static Stream<AMQPMirrorBrokerConnectionElement> mirrorsIn(Configuration artemis) {
        return artemis.getAMQPConnection().stream()
                .flatMap(connection -> Stream.ofNullable(connection.getConnectionElements()))
                .flatMap(List::stream)
                .filter(AMQPMirrorBrokerConnectionElement.class::isInstance)
                .map(AMQPMirrorBrokerConnectionElement.class::cast);
    }

    private static boolean listsAddresses(AMQPMirrorBrokerConnectionElement mirror) {
        return Stream.ofNullable(mirror.getAddressFilter())
                .flatMap(filter -> Stream.of(filter.split(",")))
                .anyMatch(prefix -> !prefix.isEmpty() && !prefix.startsWith("!"));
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
