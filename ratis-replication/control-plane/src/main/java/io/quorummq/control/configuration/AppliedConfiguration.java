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
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest configuration revision that this node knows, combined with the node's own {@code broker.xml}. */
public final class AppliedConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedConfiguration.class);
    private static final String REPAIR = "Restore what the revision needs (jars in lib/, placeholder values in the"
            + " environment or in QUORUMMQ_JAVA_OPTS) and restart this node. 'quorummq config rollback' works only"
            + " while the cluster has a leader";

    private final ReplicatedRevision revisions;

    private final BrokerConfiguration own;
    private final BrokerDocument ownDocument;

    private volatile BrokerConfiguration effective;
    private volatile long parsedRevision;

    /**
     * Loads the node's copy, if there is one.
     *
     * @param own the configuration that the node has just read from its {@code broker.xml}
     */
    public AppliedConfiguration(ClusterFiles files, ConfigurationFiles home, BrokerConfiguration own) {
        this.revisions = new ReplicatedRevision(files, new DurableFile(home.revision()));
        this.own = own;
        this.ownDocument = BrokerDocument.read(home.brokerXml(), home.directory());
        this.effective = own;
    }

    /**
     * Works like {@link #hasPermissions()} with the revision that the node of an instance directory last saw. This is
     * for commands that do not ask the cluster.
     *
     * @throws ConfigurationException if the revision cannot be used in this process
     */
    public static boolean hadPermissionsIn(ConfigurationFiles home, BrokerConfiguration own) {
        return own.hasSecurityPlugin()
                || ReplicatedRevision.load(new DurableFile(home.revision()))
                        .map(revision -> own.forReload(settingsOf(revision)))
                        .orElse(own)
                        .hasPermissions();
    }

    private static AppliedSettings settingsOf(ConfigRevision revision) {
        return new AppliedSettings(revision.number(), revision.xml());
    }

    public ReplicatedRevision revisions() {
        return revisions;
    }

    /** Works like {@link ReplicatedRevision#current}. */
    public Optional<ConfigRevision> current() {
        return revisions.current();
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

    /** Throws {@link ConfigurationException} if this node cannot use the current revision. */
    public void requireUsable() {
        current().ifPresent(this::forReload);
    }

    /** Returns whether there are security settings. Without them, only built-in roles grant access. */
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
     * Returns the configuration with which a new leader starts the engine of a shard.
     *
     * @throws ConfigurationException if this node cannot use the revision
     */
    public BrokerConfiguration forNewLeader(int shard, LeaderFiles leader) throws IOException {
        var newest = revisions.forNewLeader(leader);
        if (newest.isEmpty()) {
            return own.forShard(shard);
        }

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
        revisions.saveCopy();
    }
}
