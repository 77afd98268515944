/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.file.XmlFile;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the instance directories for a new cluster, or for a node that joins an existing one. Each directory can then
 * be copied to its machine.
 */
public final class ClusterInitializer {
    private final InstanceDirectoryInitializer homes;
    private final InitialCredentialProvider firstCredential;
    private final InstantSource clock;
    private final SecureRandom random;

    /**
     * Creates an initializer that reads templates from the given installation and generates IDs and keys with the
     * random source of the initial credential.
     */
    public ClusterInitializer(
            InstallationDirectory installation, InitialCredentialProvider firstCredential, InstantSource clock) {
        this.homes = new InstanceDirectoryInitializer(installation, firstCredential);
        this.firstCredential = firstCredential;
        this.clock = clock;
        this.random = firstCredential.random();
    }

    /** Creates a single-node cluster directly in the given directory. */
    public InstanceDirectory createSingleNode(Path directory, ClusterPlan plan) {
        if (plan.nodes().size() != 1) {
            throw new IllegalArgumentException(
                    "cannot create " + plan.nodes().size() + " nodes in a single instance directory");
        }
        homes.requireEmpty(directory);
        return createInstances(plan, label -> directory).get(0);
    }

    /** Creates one subdirectory per node, named after the node. Fails if the directory is not empty. */
    public List<InstanceDirectory> create(Path directory, ClusterPlan plan) {
        homes.requireEmpty(directory);
        return createInstances(plan, directory::resolve);
    }

    /**
     * Creates the instance directory for a node that will join the cluster of an existing instance. It gets the same
     * configuration and a certificate from the same CA, but no bootstrap token.
     */
    public InstanceDirectory createJoining(
            InstanceDirectory existing, NodeOption node, Path directory, int portOffset) {
        homes.requireEmpty(directory);
        var cluster = ClusterConfiguration.read(existing.cluster());
        var joined = cluster.with(node.label(), node.address());
        var labels = new LinkedHashMap<NodeAddress, String>();
        joined.nodes().forEach((label, address) -> labels.put(address, label));
        ClusterPlan.requireReachable(labels);
        var authority =
                Files.isDirectory(existing.tls()) ? CertificateAuthority.read(existing.tls(), clock, random) : null;
        if (authority == null && !ClusterPlan.isLoopback(node.address())) {
            throw new ConfigurationException("node " + node.label() + " at " + node.address()
                    + " needs a certificate, but this cluster was created without TLS: create a cluster with"
                    + " 'quorummq create --tls'");
        }
        var instance = new InstanceSpec(
                joined.of(node.label()),
                null,
                PortPlaceholders.of(text(existing.brokerXml())).with(PortSettings.withOffset(portOffset)),
                text(existing.logConfiguration()),
                CredentialFile.open(existing.credentials()).list());
        var home = InstanceDirectory.at(directory);
        homes.create(home, instance);
        ArtemisInstance.copySupportingFiles(existing, home);
        certify(home, node.label(), node.address(), authority);
        return home;
    }

    private List<InstanceDirectory> createInstances(ClusterPlan plan, Function<String, Path> places) {
        var credentials = List.of(firstCredential.get());
        var clusterId = uuid();
        var members = new LinkedHashMap<String, UUID>();
        plan.nodes().keySet().forEach(label -> members.put(label, uuid()));
        var instances = new LinkedHashMap<String, InstanceSpec>();
        // Compute and validate everything before writing any file.
        plan.nodes()
                .forEach((label, node) -> instances.put(
                        label,
                        new InstanceSpec(
                                new ClusterConfiguration(clusterId, label, plan.addresses()),
                                new BootstrapToken(clusterId, label, members),
                                withShards(homes.brokerXml(node.ports()), plan.shards()),
                                homes.logConfiguration(),
                                credentials)));
        return write(instances, clusterId, plan, places);
    }

    /**
     * Creates the instance directories of a standby site. They get the configuration of an existing instance, but are a
     * cluster of their own, without bootstrap tokens.
     *
     * @param hasSubdirectories false to create a single node directly in the directory
     */
    public List<InstanceDirectory> createStandby(
            InstanceDirectory existing, Path directory, ClusterPlan plan, boolean hasSubdirectories) {
        homes.requireEmpty(directory);
        var labels = new LinkedHashMap<NodeAddress, String>();
        ClusterConfiguration.read(existing.cluster())
                .nodes()
                .forEach((label, address) -> labels.put(address, label + " of the primary"));
        plan.addresses().forEach((label, address) -> {
            if (labels.containsKey(address)) {
                throw new ConfigurationException(
                        "standby node " + label + " and node " + labels.get(address) + " both use " + address
                                + "; choose other hosts with --node, or other ports with --port-offset");
            }
            labels.put(address, label + " of the standby");
        });
        ClusterPlan.requireReachable(labels);
        var clusterId = uuid();
        var instances = new LinkedHashMap<String, InstanceSpec>();
        plan.nodes()
                .forEach((label, node) -> instances.put(
                        label,
                        new InstanceSpec(
                                new ClusterConfiguration(clusterId, label, plan.addresses()),
                                null,
                                PortPlaceholders.of(text(existing.brokerXml())).with(node.ports()),
                                text(existing.logConfiguration()),
                                CredentialFile.open(existing.credentials()).list())));
        var made = write(instances, clusterId, plan, label -> hasSubdirectories ? directory.resolve(label) : directory);
        made.forEach(home -> ArtemisInstance.copySupportingFiles(existing, home));
        return made;
    }

    private List<InstanceDirectory> write(
            Map<String, InstanceSpec> instances, UUID clusterId, ClusterPlan plan, Function<String, Path> places) {
        var authority = plan.isTls() ? CertificateAuthority.create(clusterId, clock, random) : null;
        var made = new ArrayList<InstanceDirectory>();
        instances.forEach((label, instance) -> {
            var home = InstanceDirectory.at(places.apply(label));
            homes.create(home, instance);
            certify(home, label, instance.cluster().own(), authority);
            made.add(home);
        });
        if (authority != null) {
            authority.writeKey(made.get(0).tls());
        }
        return made;
    }

    private static String withShards(String brokerXml, int shards) {
        var plugin = "\"" + ReplicationPlugin.class.getName() + "\">";
        var property =
                "\n        <property key=\"" + ReplicationPlugin.INITIAL_SHARDS + "\" value=\"" + shards + "\"/>";
        return shards == 1 ? brokerXml : brokerXml.replace(plugin, plugin + property);
    }

    private void certify(
            InstanceDirectory home, String label, NodeAddress address, @Nullable CertificateAuthority authority) {
        if (authority != null) {
            homes.createDirectory(home.tls());
            authority.issue(label, address.host(), home.tls());
        }
    }

    private UUID uuid() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static String text(Path file) {
        try {
            // This also works for files that are not XML, which are returned unchanged.
            return XmlFile.read(file);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + " to create the instance directories: " + e, e);
        }
    }
}
