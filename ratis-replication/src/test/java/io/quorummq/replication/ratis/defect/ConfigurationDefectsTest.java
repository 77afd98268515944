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
 * Reproduces the defects of Ratis in keeping track of the members. Each test passes while its defect exists.
 * See docs/internals/ratis-defects.md.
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

    @Test
    void truncationDiscardsConfigurationOfNewEntries() throws IOException {
        follower.append(1, null, entry(1, 0)).join();

        follower.append(2, null, configuration(2, 0, "c")).join();

        assertThat(follower.log().get(0).hasConfigurationEntry()).isTrue();
        assertThat(follower.members()).doesNotContain("c");
    }

    @Test
    void duplicateDiscardsLaterConfiguration() throws IOException {
        follower.append(1, null, entry(1, 0), configuration(1, 1, "c")).join();
        assertThat(follower.members()).contains("c");

        follower.append(1, null, entry(1, 0)).join();

        assertThat(follower.log().get(1).hasConfigurationEntry()).isTrue();
        assertThat(follower.members()).doesNotContain("c");
    }

    @Test
    void configurationOfRejectedNoticeIsAdopted() throws IOException {
        follower.append(2, null).join();

        var result = follower.notice(1, 0, configuration(1, 0, "c"));

        assertThat(result).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(follower.members()).contains("c");
    }

    @Test
    void delayedNoticeUndoesLaterConfiguration() throws IOException {
        follower.append(1, null, configuration(1, 0, "c"), configuration(1, 1, "d"))
                .join();

        follower.notice(1, 0, configuration(1, 0, "c"));

        assertThat(follower.members()).contains("c").doesNotContain("d");
    }

    @Test
    void storedConfigurationThatConflictsWithLogPreventsStart() throws IOException {
        follower.notice(1, 0, configuration(1, 0, "c"));
        follower.append(2, null, configuration(2, 0, "d")).join();

        assertThatThrownBy(follower::start).hasStackTraceContaining("ConfigurationManager.addConfiguration");
    }

    @Test
    void storedConfigurationThatWasNeverCommittedReturnsAtStart() throws IOException {
        follower.notice(1, 0, configuration(1, 0, "c"));
        follower.append(2, null, entry(2, 0)).join();
        assertThat(follower.members()).doesNotContain("c");

        follower.start();

        assertThat(follower.members()).contains("c");
    }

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
