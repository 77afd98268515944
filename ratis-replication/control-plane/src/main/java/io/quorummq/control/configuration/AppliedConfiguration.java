/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.AppliedSettings;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.LiveSettingsCheck;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileId;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest configuration revision that this node knows, combined with the node's own {@code broker.xml}. The revision
 * is a replicated file of shard 0. The node keeps a copy outside that shard, for the time after a restart in which the
 * shard's log is not applied yet, and for commands that read the instance directory.
 */
public final class AppliedConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedConfiguration.class);
    private static final String REPAIR = "Restore what the revision needs (jars in lib/, placeholder values in the"
            + " environment or in QUORUMMQ_JAVA_OPTS) and restart this node. 'quorummq config rollback' works only"
            + " while the cluster has a leader";

    private final ClusterFiles files;
    private final DurableFile copy;
    private final BrokerConfiguration own;
    private final BrokerDocument ownDocument;
    private final Object saving = new Object();
    private volatile @Nullable FileId read;
    private volatile Optional<ConfigRevision> current;
    private volatile BrokerConfiguration effective;
    private volatile long parsedRevision;
    private long savedRevision;

    /**
     * Loads the node's copy, if there is one.
     *
     * @param own the configuration that the node has just read from its {@code broker.xml}
     */
    public AppliedConfiguration(ClusterFiles files, ConfigurationFiles home, BrokerConfiguration own) {
        this.files = files;
        this.copy = copyIn(home);
        this.own = own;
        this.ownDocument = BrokerDocument.read(home.brokerXml(), home.directory());
        this.effective = own;
        this.current = load(copy);
        this.savedRevision = current.map(ConfigRevision::number).orElse(0L);
    }

    /**
     * Works like {@link #hasPermissions()} with the revision that the node of an instance directory last saw. This is
     * for commands that do not ask the cluster.
     *
     * @throws ConfigurationException if the revision cannot be used in this process
     */
    public static boolean hadPermissionsIn(ConfigurationFiles home, BrokerConfiguration own) {
        return own.hasSecurityPlugin()
                || load(copyIn(home))
                        .map(revision -> own.forReload(settingsOf(revision)))
                        .orElse(own)
                        .hasPermissions();
    }

    private static DurableFile copyIn(ConfigurationFiles home) {
        return new DurableFile(home.revision());
    }

    private static Optional<ConfigRevision> load(DurableFile copy) {
        try {
            return copy.read().map(ConfigRevision::parse);
        } catch (IllegalArgumentException | ConfigurationException e) {
            LOG.warn("Ignoring {}, this node's copy of the applied configuration: {}", copy, e.getMessage());
            return Optional.empty();
        }
    }

    private static AppliedSettings settingsOf(ConfigRevision revision) {
        return new AppliedSettings(revision.number(), revision.xml());
    }

    /**
     * Returns the latest committed revision, or empty if the nodes use their own files. This is an in-memory lookup
     * unless the replicated file has changed.
     */
    public Optional<ConfigRevision> current() {
        var version = files.version(ClusterFiles.REVISION);
        if (version.isPresent() && !version.get().equals(read)) {
            read(version.get());
        }
        return current;
    }

    private synchronized void read(FileId version) {
        files.text(version).map(ConfigRevision::parse).ifPresent(stored -> {
            // After a restart, the replica's files are older than the copy until the Raft log has been applied.
            if (current.filter(known -> known.number() >= stored.number()).isEmpty()) {
                current = Optional.of(stored);
            }
            read = version;
        });
    }

    /** Returns the number of the {@linkplain #current() current} revision, or 0 if there is none. */
    long revision() {
        return current().map(ConfigRevision::number).orElse(0L);
    }

    /**
     * Returns the settings that are in effect, on any node. Callers must not modify them. The result is the same object
     * until another revision is applied. If this node cannot use a revision, it is the previous one.
     */
    public BrokerConfiguration effective() {
        var now = current();
        if (now.isPresent() && now.get().number() > parsedRevision) {
            parse(now.get());
        }
        return effective;
    }

    private synchronized void parse(ConfigRevision revision) {
        if (revision.number() > parsedRevision) {
            try {
                effective = forReload(revision);
            } catch (ConfigurationException e) {
                LOG.error("This node cannot become the leader of any shard: {}", e.getMessage());
            }
            parsedRevision = revision.number();
        }
    }

    /** Returns whether there are security settings. Without them, every credential has all permissions. */
    public boolean hasPermissions() {
        return own.hasSecurityPlugin() || effective().hasPermissions();
    }

    /** Returns the configuration that the node read from its {@code broker.xml} at startup. */
    BrokerConfiguration own() {
        return own;
    }

    /** Returns the contents of the node's {@code broker.xml} at startup. */
    public BrokerDocument ownDocument() {
        return ownDocument;
    }

    /**
     * Returns the configuration with which a new leader starts the engine of a shard. The shard may have missed a
     * revision while it had no leader, and so may this node.
     *
     * @throws ConfigurationException if this node cannot use the revision
     */
    public BrokerConfiguration forNewLeader(int shard, LeaderFiles leader) throws IOException {
        var stored = new RevisionFiles(leader);
        var newest = Stream.concat(stored.current().stream(), current().stream())
                .max(Comparator.comparingLong(ConfigRevision::number));
        if (newest.isEmpty()) {
            return own.forShard(shard);
        }
        stored.advanceTo(newest.get());
        return combine(newest.get(), settings -> own.forShard(shard, settings));
    }

    /**
     * Returns the configuration with which a running engine changes to a committed revision.
     *
     * @throws ConfigurationException if this node cannot use the revision
     */
    BrokerConfiguration forReload(ConfigRevision revision) {
        return combine(revision, own::forReload);
    }

    /** Never falls back to other settings, because they could grant permissions that the revision has removed. */
    private BrokerConfiguration combine(
            ConfigRevision revision, Function<AppliedSettings, BrokerConfiguration> withOwnFile) {
        var settings = settingsOf(revision);
        try {
            LiveSettingsCheck.requireDependencies(own, settings);
            return withOwnFile.apply(settings);
        } catch (ConfigurationException e) {
            throw new ConfigurationException(e.getMessage() + ". " + REPAIR, e);
        }
    }

    /** Brings the node's copy and the {@linkplain #effective() effective settings} up to date. */
    void refresh() {
        current().ifPresent(this::parse);
        synchronized (saving) {
            var now = current().filter(revision -> revision.number() > savedRevision);
            if (now.isPresent()) {
                savedRevision = now.get().number();
                try {
                    copy.write(now.get().text());
                } catch (ConfigurationException e) {
                    LOG.warn("Failed to update this node's copy of {}: {}", now.get(), e.getMessage());
                }
            }
        }
    }
}
