/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.admin.AdminSettings;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.UnusedFiles;
import io.quorummq.config.UserImport;
import io.quorummq.config.UserMigration;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.configuration.ConfigurationCheck;
import io.quorummq.core.artemis.configuration.DataShardSettings;
import io.quorummq.core.credential.ClusterCredentialStore;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.node.backup.BackupPlugin;
import io.quorummq.node.backup.BackupSettings;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.peer.TlsFiles;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.transport.EndpointException;
import io.quorummq.rest.transport.RestSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the entire configuration of an instance directory as a start would, and collects all errors. It opens no
 * ports and writes no files.
 */
public final class InstanceValidator {
    private final InstanceDirectory home;
    private final List<String> faults = new ArrayList<>();
    private @Nullable ConfigurationCheck broker;
    private @Nullable UserMigration users;
    private boolean hasExternalLogins;

    /** Reads and validates the current files. */
    public InstanceValidator(InstanceDirectory home) {
        this.home = home;
        collectErrors(this::readBroker);
        collectErrors(() -> users = new UserMigration(home, new SecureRandom(), hasExternalLogins));
        if (isQuorumMqInstance()) {
            collectErrors(() -> requireProtectedPeerPort(home));
            collectErrors(this::readTls);
            if (Files.exists(home.credentials())) {
                collectErrors(this::readCredentials);
            }
        }
    }

    /**
     * Returns whether the directory is a QuorumMQ instance. If not, it may be an Artemis instance, which has a
     * {@code broker.xml} but no QuorumMQ files.
     */
    public boolean isQuorumMqInstance() {
        return Files.exists(home.cluster());
    }

    /**
     * Returns the errors that would prevent a node from starting, each as one line that includes the file and line
     * number.
     */
    public List<String> errors() {
        var others = report().stream()
                .filter(ConfigFinding::isError)
                .map(ConfigFinding::text)
                .filter(text -> faults.stream().noneMatch(text::startsWith));
        return Stream.concat(faults.stream(), others).toList();
    }

    /** Returns all findings, including the {@link #errors()}, with the most severe last. */
    public List<ConfigFinding> report() {
        var report = new ArrayList<ConfigFinding>();
        Optional<BrokerConfiguration> configuration = Optional.empty();
        if (broker != null) {
            broker.notes().forEach(note -> report.add(ConfigFinding.ignored(note)));
            configuration = broker.remainder();
            configuration.ifPresent(usable -> {
                usable.ignoredProtocols()
                        .forEach(note -> report.add(ConfigFinding.ignored(usable.file() + ": " + note)));
                report.addAll(usable.findings());
                collectErrors(() -> {
                    try (var plugins = usable.loadPlugins(InstantSource.system())) {
                        plugins.warnings()
                                .forEach(text -> report.add(ConfigFinding.warning(usable.file() + ": " + text)));
                    }
                });
            });
        }
        if (users != null) {
            report.addAll(users.findings(
                    configuration.map(BrokerConfiguration::hasPermissions).orElse(true), hasExternalLogins));
        }
        if (!isQuorumMqInstance() && Files.exists(home.brokerXml())) {
            report.addAll(UnusedFiles.in(home));
        }
        // A login.config that cannot be parsed has already been reported with the users to import.
        var reported = List.copyOf(report);
        faults.stream()
                .filter(fault -> reported.stream()
                        .noneMatch(known -> known.isError() && known.text().startsWith(fault + "; ")))
                .forEach(fault -> report.add(ConfigFinding.error(fault)));
        report.sort(Comparator.comparing(ConfigFinding::severity));
        return report;
    }

    /**
     * Reviews the configuration with which a node is about to start, and returns the warnings to log.
     *
     * @throws ConfigurationException if {@link #report()} would have an error
     */
    static List<ConfigFinding> requireNoErrors(
            InstanceDirectory home, BrokerConfiguration configuration, SecureRandom random) {
        requireUsable(configuration);
        requireCompleteMirrors(home, configuration);
        requireProtectedPeerPort(home);
        var hasExternalLogins = NodeLogins.settingsOf(configuration).isEnabled();
        var ofUsers = new UserMigration(home, random, hasExternalLogins)
                .findings(configuration.hasPermissions(), hasExternalLogins);
        var findings = Stream.concat(
                        configuration.findings().stream(),
                        ofUsers.stream().filter(finding -> finding.severity() != ConfigFinding.Severity.IGNORED))
                .toList();
        findings.stream().filter(ConfigFinding::isError).findFirst().ifPresent(error -> {
            throw new ConfigurationException(error.text());
        });
        return findings;
    }

    private void readBroker() {
        var check = new ConfigurationCheck(home.brokerXml(), home.directory(), InstanceValidator::requireUsable);
        faults.addAll(check.faults());
        broker = check;
        check.remainder().ifPresent(this::readLoginModules);
        check.remainder().ifPresent(usable -> requireCompleteMirrors(home, usable));
    }

    private static void requireCompleteMirrors(InstanceDirectory home, BrokerConfiguration configuration) {
        DataShardSettings.incompleteMirror(configuration.artemis(), shardCount(home, configuration))
                .ifPresent(fault -> {
                    throw new ConfigurationException(fault);
                });
    }

    /** Returns the number of shards that the node last knew of, or with which its cluster will start. */
    public static int shardCount(InstanceDirectory home, BrokerConfiguration configuration) {
        var settings = ReplicationSettings.of(
                ReplicationPlugin.propertiesIn(configuration),
                MemoryBudget.ofThisProcess().heapBytes());
        return Math.max(
                settings.initialShards(),
                ReplicatedLayout.load(new DurableFile(home.layout())).shardCount());
    }

    private void readLoginModules(BrokerConfiguration configuration) {
        hasExternalLogins = NodeLogins.settingsOf(configuration).isEnabled();
        if (!hasExternalLogins) {
            return;
        }
        var domains = UserImport.of(home).domainsOf(configuration);
        for (var module : domains.modules()) {
            if (domains.whySkipped(module).isEmpty()) {
                collectErrors(() -> domains.classOf(module));
            }
        }
    }

    /** Fails if any component of the node cannot use the configuration. */
    static void requireUsable(BrokerConfiguration configuration) {
        configuration.requireUsable();
        NodeLogins.settingsOf(configuration);
        var budget = MemoryBudget.ofThisProcess();
        ReplicationSettings.of(ReplicationPlugin.propertiesIn(configuration), budget.heapBytes());
        BackupSettings.of(configuration.pluginSettings(new BackupPlugin()));
        try {
            AdminSettings.of(configuration.pluginSettings(new AdminPlugin()))
                    .https()
                    .ifPresent(AdminSettings.Https::tls);
            CmqHttpServer.check(RestSettings.of(configuration.pluginSettings(new CmqBridge()), budget));
        } catch (EndpointException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Those of a node that founds a cluster become the cluster's, and must meet the rules for new users. */
    private void readCredentials() {
        CredentialFile.open(home.credentials());
        var identity = new IdentityFiles(home.data());
        if (identity.token().isPresent() && identity.identity().isEmpty() && !identity.holdsShards()) {
            new DurableFile(home.credentials())
                    .read()
                    .ifPresent(text ->
                            new ClusterCredentialStore(home.credentials().toString(), text).requireValidSeed());
        }
    }

    /** Without certificates, only the check of local users keeps others from controlling the cluster. */
    private static void requireProtectedPeerPort(InstanceDirectory home) {
        var own = ClusterConfiguration.read(home.cluster()).own();
        var certificate = home.tls().resolve(TlsFiles.CERTIFICATE);
        if (Files.exists(certificate)) {
            return;
        }
        var address = new InetSocketAddress(own.host(), own.port()).getAddress();
        if (!SocketOwners.isSupported() || address == null || !address.isLoopbackAddress()) {
            throw new ConfigurationException(certificate + " is missing, so nothing protects the peer port " + own
                    + "; allowed without node certificates: a loopback address on Linux. Restore the files in "
                    + home.tls() + ", or restore a backup into a cluster from 'quorummq create --tls'");
        }
    }

    private void readTls() {
        try {
            var files = TlsFiles.in(home.tls());
            if (files.isPresent()) {
                files.get().validUntil(); // Reads all three files.
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS for the peer port: " + e.getMessage(), e);
        }
    }

    private void collectErrors(Runnable part) {
        try {
            part.run();
        } catch (ConfigurationException | CredentialException e) {
            faults.add(e.getMessage());
        }
    }

    /** Returns the startup error with the location of the offending setting added, if it can be determined. */
    ConfigurationException withLocation(ConfigurationException rejection) {
        var errors = errors();
        if (errors.isEmpty()) {
            return rejection;
        }
        var others = errors.size() == 1 ? "" : "; 'quorummq check' lists " + (errors.size() - 1) + " more";
        return new ConfigurationException(errors.get(0) + others, rejection);
    }
}
