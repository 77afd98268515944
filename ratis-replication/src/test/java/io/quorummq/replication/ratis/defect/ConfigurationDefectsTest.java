/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis.defect;

import static io.quorummq.replication.ratis.defect.PlainServer.configuration;
import static io.quorummq.replication.ratis.defect.PlainServer.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the defects of Ratis in keeping track of the members, with which a node can count a wrong majority.
 * {@code TruncatingAppend}, {@code RequestCorrections} and {@code RaftConfigurationFiles} work around them.
 */
@Timeout(60)
@LongGroup.Replication
final class ConfigurationDefectsTest {
    private PlainServer follower;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        follower = new PlainServer(directory, "self");
        follower.start();
    }

    @AfterEach
    void close() throws IOException {
        follower.close();
    }

    /**
     * {@code RaftServerImpl.appendEntriesAsync} adopts the configuration first, and {@code notifyTruncatedLogEntry}
     * then removes all from the truncated index on. Fix: update them after the truncation.
     */
    @Test
    void truncationDiscardsConfigurationOfNewEntries() throws IOException {
        follower.append(1, null, entry(1, 0)).join();

        follower.append(2, null, configuration(2, 0, "c")).join();

        assertThat(follower.log().get(0).hasConfigurationEntry()).isTrue();
        assertThat(follower.members()).doesNotContain("c");
    }

    /**
     * {@code ServerState.updateConfiguration} removes all configurations from the request's first index on, even if
     * nothing is truncated. Fix: pass it only the entries that are new to the log.
     */
    @Test
    void duplicateDiscardsLaterConfiguration() throws IOException {
        follower.append(1, null, entry(1, 0), configuration(1, 1, "c")).join();
        assertThat(follower.members()).contains("c");

        follower.append(1, null, entry(1, 0)).join();

        assertThat(follower.log().get(1).hasConfigurationEntry()).isTrue();
        assertThat(follower.members()).doesNotContain("c");
    }

    /**
     * {@code SnapshotInstallationHandler.installSnapshotImpl} adopts the configuration whatever the result, and outside
     * the server's lock. Fix: adopt it only with an installed snapshot, under the lock.
     */
    @Test
    void configurationOfRejectedNoticeIsAdopted() throws IOException {
        follower.append(2, null).join();

        var result = follower.notice(1, 0, configuration(1, 0, "c"));

        assertThat(result).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(follower.members()).contains("c");
    }

    /** Has the same cause as {@link #configurationOfRejectedNoticeIsAdopted}. */
    @Test
    void delayedNoticeUndoesLaterConfiguration() throws IOException {
        follower.append(1, null, configuration(1, 0, "c"), configuration(1, 1, "d"))
                .join();

        follower.notice(1, 0, configuration(1, 0, "c"));

        assertThat(follower.members()).contains("c").doesNotContain("d");
    }

    /**
     * {@code installSnapshotImpl} writes the leader's latest configuration to {@code raft-meta.conf}, which
     * {@code ServerState.initialize} trusts as committed. Fix: send and store the configuration as of the snapshot's
     * index.
     */
    @Test
    void storedConfigurationThatConflictsWithLogPreventsStart() throws IOException {
        follower.notice(1, 0, configuration(1, 0, "c"));
        follower.append(2, null, configuration(2, 0, "d")).join();

        assertThatThrownBy(follower::start).hasStackTraceContaining("ConfigurationManager.addConfiguration");
    }

    /** Has the same cause as {@link #storedConfigurationThatConflictsWithLogPreventsStart}. */
    @Test
    void storedConfigurationThatWasNeverCommittedReturnsAtStart() throws IOException {
        follower.notice(1, 0, configuration(1, 0, "c"));
        follower.append(2, null, entry(2, 0)).join();
        assertThat(follower.members()).doesNotContain("c");

        follower.start();

        assertThat(follower.members()).contains("c");
    }

    /**
     * The notice has overwritten the last applied configuration, so {@code ConfigurationManager.removeConfigurations}
     * falls back to {@code initialConf}. Fix: store the configuration as of the snapshot's index.
     */
    @Test
    void appendBeforeStoredConfigurationRestoresInitialMembers() throws IOException {
        follower.snapshot = new FileListSnapshotInfo(List.of(), 1, 0);
        follower.notice(1, 0, configuration(1, 5, "d"));
        follower.start();
        assertThat(follower.members()).contains("d");

        follower.append(1, entry(1, 0), entry(1, 1)).join();

        assertThat(follower.members()).containsExactlyInAnyOrder("self", "a", "b");
    }
}
