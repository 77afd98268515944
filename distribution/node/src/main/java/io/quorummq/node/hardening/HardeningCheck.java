/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.hardening;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.TrustSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.backup.BackupPlugin;
import io.quorummq.node.backup.BackupSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks the files of a QuorumMQ instance against the hardening checklist. The node need not be running. */
public final class HardeningCheck {
    private static final int NODES_MIN = 3;
    private static final Set<PosixFilePermission> OF_OTHERS = Set.of(
            PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE, PosixFilePermission.OTHERS_EXECUTE);

    private final InstanceDirectory home;
    private final BrokerConfiguration configuration;
    private final ClusterConfiguration cluster;
    private final List<Credential> credentials;
    private final NetworkExposure network;
    private final boolean hasSettings;

    /**
     * Reads the instance.
     *
     * @throws ConfigurationException if its configuration is invalid
     */
    public HardeningCheck(InstanceDirectory home) {
        this.home = home;
        configuration = BrokerConfiguration.read(home.brokerXml(), home.directory());
        cluster = ClusterConfiguration.read(home.cluster());
        credentials = Files.exists(home.credentials())
                ? CredentialFile.open(home.credentials()).list()
                : List.of();
        network = new NetworkExposure(home, configuration);
        hasSettings = AppliedConfiguration.hadPermissionsIn(home.configurationFiles(), configuration);
    }

    /** Returns whether any port for clients listens beyond loopback. */
    public boolean acceptsRemoteClients() {
        return network.acceptsRemoteClients();
    }

    /** Returns the IDs of the credentials that have all permissions, with the tenant if it is not the default. */
    public List<String> fullAccess() {
        return credentials.stream()
                .filter(Credential::isUnlimited)
                .map(credential -> credential.secretId()
                        + (credential.tenant().isDefault() ? "" : " (tenant " + credential.tenant() + ")"))
                .toList();
    }

    /** Returns the reasons why the instance fails an item, each in one line. An item that cannot be checked fails. */
    public List<String> violations(HardeningItem item) {
        try {
            return find(item).toList();
        } catch (IOException e) {
            return List.of("cannot be checked: " + FileFailure.text(e));
        }
    }

    private Stream<String> find(HardeningItem item) throws IOException {
        return switch (item) {
            case CLIENT_TLS -> network.plainAcceptors();
            case HTTP_TLS -> network.plainHttpEndpoints();
            case REST_PLAINTEXT -> network.plaintextRestLogins();
            case NODE_TLS -> network.nodesWithoutTls(cluster);
            case PRIVATE_METRICS -> network.publicMetrics();
            case OPENWIRE -> network.openWireAcceptors();
            case TRUSTED_PROXIES -> network.unrestrictedProxies();
            case BROKER_TLS -> network.unverifiedBrokers();
            case PUSH_NETWORKS -> network.sensitivePushTargets();
            case PERMISSIONS -> credentials(this::hasUndefinedRole, "has a role that needs <security-settings>");
            case CREDENTIAL_ROLES ->
                credentials(credential -> credential.roles().contains(Credential.FULL_ACCESS), "has full access");
            case KEY_LENGTH -> credentials(HardeningCheck::hasShortKey, "has a shorter key");
            case KEY_ROTATION -> credentials(credential -> credential.olderKey() != null, "has two valid keys");
            case CLUSTER_USER -> when(new TrustSettings(configuration).hasClusterPassword(), "cluster-password is set");
            case DIRECTORY_TLS -> network.plainDirectoryServers();
            case FILE_PERMISSIONS -> accessibleDirectories();
            case CA_KEY -> when(Files.exists(authorityKey()), authorityKey() + " exists");
            case THREE_NODES ->
                when(
                        cluster.nodes().size() < NODES_MIN,
                        home.cluster() + " lists only " + cluster.nodes().keySet());
            case BACKUPS -> backupProblem().stream();
            case AUDIT_LOG ->
                new AuditLogLevel(home.logConfiguration())
                        .ifSuppressing().stream()
                                .map(level -> home.logConfiguration() + " gives io.quorummq.audit the level " + level);
        };
    }

    private boolean hasUndefinedRole(Credential credential) {
        return !hasSettings && !credential.roles().stream().allMatch(Credential::isBuiltInRole);
    }

    private static Stream<String> when(boolean isViolated, String reason) {
        return isViolated ? Stream.of(reason) : Stream.empty();
    }

    private Stream<String> credentials(Predicate<Credential> isViolating, String reason) {
        return credentials.stream()
                .filter(isViolating)
                .map(credential -> "credential " + credential.secretId() + " " + reason);
    }

    private static boolean hasShortKey(Credential credential) {
        return credential.plaintextKeys().stream().anyMatch(NewKeys::isShort);
    }

    private Path authorityKey() {
        return home.tls().resolve("ca.key");
    }

    /** A closed instance directory protects its subdirectories, but not those to which it only has a link. */
    private Stream<String> accessibleDirectories() throws IOException {
        var root = home.directory().toRealPath();
        if (!root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return Stream.of("cannot be checked: the file system has no POSIX permissions");
        }
        var reasons = new ArrayList<String>();
        for (var directory : List.of(home.etc(), home.data(), home.log())) {
            if (Files.exists(directory)) {
                var real = directory.toRealPath();
                if (isOpenToOthers(real) && (!real.startsWith(root) || isOpenToOthers(root))) {
                    reasons.add(real + " has the permissions "
                            + PosixFilePermissions.toString(Files.getPosixFilePermissions(real)));
                }
            }
        }
        return reasons.stream();
    }

    private static boolean isOpenToOthers(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory).stream().anyMatch(OF_OTHERS::contains);
    }

    private Optional<String> backupProblem() throws IOException {
        var configured = BackupSettings.of(configuration.pluginSettings(new BackupPlugin()))
                .directory();
        if (configured.isEmpty()) {
            return Optional.of("BackupPlugin has no directory");
        }
        var directory = configured.get();
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            return Optional.of(directory + " is not a writable directory");
        }
        return directory.toRealPath().startsWith(home.directory().toRealPath())
                ? Optional.of(directory + " is inside the instance directory")
                : Optional.empty();
    }
}
