/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.ArtemisUsers;
import io.quorummq.config.BrokerBehaviour;
import io.quorummq.config.LastLeader;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.Unattended;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leader sees to before its broker starts: that its configuration fits the cluster's files, and that the cluster has credentials. */
final class LeaderDuties {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

    private final String self;
    private final BrokerBehaviour behaviour;
    private final ClusterFiles files;
    private final ClusterCredentials credentials;
    private final ArtemisUsers users;
    private final int levelMax;

    /**
     * @param users of an Artemis instance whose files are in this home
     * @param levelMax the highest level of a cluster that this node can lead
     */
    LeaderDuties(
            String self,
            BrokerBehaviour behaviour,
            ClusterFiles files,
            ClusterCredentials credentials,
            ArtemisUsers users,
            int levelMax) {
        this.self = self;
        this.behaviour = behaviour;
        this.files = files;
        this.credentials = credentials;
        this.users = users;
        this.levelMax = levelMax;
    }

    /** Refuses with {@link ConfigurationException} what would harm the files; they are unchanged then. */
    void before(LeaderFiles files) throws IOException {
        var last = files.readAll(ClusterFiles.CONFIGURATION)
                .map(bytes -> LastLeader.of(UTF_8.decode(bytes).toString()));
        last.ifPresent(this::requireKnownLevel);
        last.ifPresent(this::requireSameJournal);
        difference(last).ifPresent(words -> LOG.warn("This node is becoming the leader although {}", words));
        // a cluster that nobody has led yet is not one of an earlier version; its first credentials have roles
        var mine = new LastLeader(self, behaviour, last.map(LastLeader::level).orElse(levelMax));
        if (!last.equals(Optional.of(mine))) {
            Unattended.logFailure(write(files, mine), "recording the current leader in the replicated files");
        }
        if (takeOverUsers(mine.level())
                || files.readAll(ClusterFiles.CREDENTIALS).isEmpty()) {
            Unattended.logFailure(
                    files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(credentials.text())),
                    "writing the credentials to the replicated files");
        }
    }

    /** Whether there are credentials now that the cluster does not have yet. */
    private boolean takeOverUsers(int level) {
        if (level < FeatureLevel.ROLES && !users.credentials().isEmpty()) {
            LOG.warn("The users in artemis-users.properties have roles, which older nodes cannot read;"
                    + " they will be imported by the first leader elected after all nodes are upgraded");
            return false;
        }
        return credentials.takeOver(users.credentials());
    }

    /** Puts a higher level in force; completes when it is. */
    CompletableFuture<Void> raise(LeaderFiles files, int level) {
        try {
            return write(files, new LastLeader(self, behaviour, level));
        } catch (IOException fenced) {
            return CompletableFuture.failedFuture(fenced);
        }
    }

    private static CompletableFuture<Void> write(LeaderFiles files, LastLeader mine) throws IOException {
        return files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(mine.text()));
    }

    private void requireKnownLevel(LastLeader last) {
        if (last.level() > levelMax) {
            throw new ConfigurationException("the cluster is at feature level " + last.level()
                    + ", but this version of QuorumMQ supports only up to level " + levelMax
                    + ": install the version that the other nodes run");
        }
    }

    private void requireSameJournal(LastLeader last) {
        if (last.behaviour().journalFileBytes() != behaviour.journalFileBytes()) {
            throw new ConfigurationException("journal-file-size is " + behaviour.journalFileBytes()
                    + " bytes in this node's broker.xml, but the cluster's journal files have "
                    + last.behaviour().journalFileBytes()
                    + " bytes: this setting cannot be changed, so restore the previous value");
        }
    }

    /** In words, how this node's configuration differs from the last leader's. */
    Optional<String> difference() {
        return difference(files.text(ClusterFiles.CONFIGURATION).map(LastLeader::of));
    }

    private Optional<String> difference(Optional<LastLeader> last) {
        return last.filter(leader -> !leader.behaviour().equals(behaviour))
                .map(leader -> "broker.xml of " + self + " differs from that of the most recent leader, "
                        + leader.label() + ", in settings other than ports and names");
    }
}
