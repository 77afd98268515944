/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.LastLeaderRecord;
import io.quorummq.control.site.StartCheck;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.plugin.Plugins;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.node.backup.BackupPlugin;
import io.quorummq.node.backup.BackupSettings;
import io.quorummq.node.monitoring.AcceptorPortChecks;
import io.quorummq.node.standby.StandbyFollower;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.transport.RestSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a standby node's configuration whenever its files or the applied revision change, and probes its ports. The node
 * follows regardless, because its copy is valuable whatever the configuration says.
 */
final class StandbyStartCheck implements StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyStartCheck.class);
    private static final int DEPTH_MAX = 3;

    private final InstanceDirectory home;
    private final StandbyFollower copy;
    private final StandbyAdmin admin;
    private final InstantSource wall;
    private volatile Optional<String> problem = Optional.empty();
    private volatile List<String> services = List.of();
    private Optional<String> configurationError = Optional.empty();
    private @Nullable BrokerConfiguration configuration;
    private List<Object> validated = List.of();
    private boolean isClosed;

    StandbyStartCheck(InstanceDirectory home, StandbyFollower copy, StandbyAdmin admin, InstantSource wall) {
        this.home = home;
        this.copy = copy;
        this.admin = admin;
        this.wall = wall;
        validateIfChanged();
    }

    /** Names what a node runs because of its own files and environment, which no standby receives. */
    static List<String> servicesOf(BrokerConfiguration configuration, Plugins plugins) {
        var backups = BackupSettings.of(configuration.pluginSettings(new BackupPlugin()));
        var names = new ArrayList<String>();
        backups.directory().ifPresent(directory -> names.add("scheduled backups"));
        if (backups.archives()) {
            names.add("a log archive");
        }
        plugins.all().forEach(plugin -> names.add("the plugin " + plugin.className()));
        return names;
    }

    /** Returns the defaults if {@code broker.xml} is unusable. */
    synchronized ReplicationSettings settings() {
        return ReplicationSettings.of(
                configuration == null ? Map.of() : ReplicationPlugin.propertiesIn(configuration),
                MemoryBudget.ofThisProcess().heapBytes());
    }

    @Override
    public synchronized void refresh() {
        validated = List.of();
        update();
    }

    /** Must be called every few seconds. It also opens the admin port, as soon as that is possible. */
    synchronized void update() {
        if (isClosed) {
            return;
        }
        validateIfChanged();
        var portError = Optional.ofNullable(configuration).flatMap(usable -> errorOf(() -> requirePorts(usable)));
        var found = configurationError.or(() -> portError).map(error -> "it could not start as a primary: " + error);
        found.filter(any -> !found.equals(problem))
                .ifPresent(text -> LOG.warn("This node cannot be promoted, because {}", text));
        problem = found;
    }

    private void validateIfChanged() {
        var versions = List.<Object>of(
                copy.metadata().version(ClusterFiles.REVISION),
                copy.metadata().version(ClusterFiles.CONFIGURATION),
                versionOf(home.etc()),
                versionOf(home.lib()));
        if (!versions.equals(validated)) {
            validated = versions;
            var error = errorOf(this::validate);
            configurationError =
                    new InstanceValidator(home).errors().stream().findFirst().or(() -> error);
        }
    }

    private static long versionOf(Path directory) {
        try (var files = Files.walk(directory, DEPTH_MAX, FileVisitOption.FOLLOW_LINKS)) {
            return files.map(Path::toFile)
                    .mapToLong(file -> file.lastModified() + file.length())
                    .sum();
        } catch (IOException | UncheckedIOException missing) {
            return 0;
        }
    }

    private void validate() {
        var read = BrokerConfiguration.read(home.brokerXml(), home.directory());
        InstanceValidator.requireUsable(read);
        configuration = read;
        try (var plugins = read.loadPlugins(wall)) {
            services = servicesOf(read, plugins);
        }
        new AppliedConfiguration(copy.metadata(), home.configurationFiles(), read).requireUsable();
        copy.metadata()
                .text(ClusterFiles.CONFIGURATION)
                .map(text -> LastLeaderRecord.of(text).behaviour().journalFileBytes())
                .filter(bytes -> bytes != read.journalFileBytes())
                .ifPresent(bytes -> {
                    throw new ConfigurationException("journal-file-size is " + read.journalFileBytes()
                            + "; allowed: that of the primary, " + bytes);
                });
    }

    private void requirePorts(BrokerConfiguration usable) {
        admin.open(usable);
        AcceptorPortChecks.requireFree(usable);
        var rest = RestSettings.of(usable.pluginSettings(new CmqBridge()), MemoryBudget.ofThisProcess());
        rest.endpoints().forEach(endpoint -> requireFree("the HTTP API", endpoint.host(), endpoint.port()));
        rest.tcpPort()
                .ifPresent(port -> requireFree(
                        "the TCP protocol of CMQ", rest.endpoints().get(0).host(), port));
        var cluster = ClusterConfiguration.read(home.cluster());
        var own = cluster.own();
        var settings = settings();
        var peerPort = settings.port().orElse(own.port());
        if (!cluster.others().isEmpty()) {
            requireFree(
                    "the relay",
                    own.host(),
                    settings.relayPort().orElse(ReplicationSettings.defaultRelayPort(peerPort)));
        }
        for (var shard = 0;
                shard < Math.max(1, copy.applied().progress().indexes().size());
                shard++) {
            requireFree("shard " + shard, own.host(), ReplicationSettings.shardPort(peerPort, shard));
        }
    }

    private static void requireFree(String user, String host, int port) {
        AcceptorPortChecks.bindFailure(user, host, port).ifPresent(text -> {
            throw new ConfigurationException(text);
        });
    }

    private static Optional<String> errorOf(Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(FutureFailure.text(e));
        }
    }

    @Override
    public Optional<String> problem() {
        return problem;
    }

    @Override
    public List<String> services() {
        return services;
    }

    /** Returns when no port is being probed or opened, or will be. */
    synchronized void close() {
        isClosed = true;
    }
}
