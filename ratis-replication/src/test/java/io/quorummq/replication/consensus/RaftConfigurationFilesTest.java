/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftConfigurationFilesTest {
    private static final Member N1 = new Member(UUID.randomUUID(), "n1", "10.0.0.1", 7400);
    private static final Member N2 = new Member(UUID.randomUUID(), "rack 2", "2001:db8::1", 7401);

    @TempDir
    Path directory;

    @Test
    void initialMembersRoundTrip() throws Exception {
        RaftConfigurationFiles.writeInitialMembers(directory, List.of(N1, N2));

        assertThat(RaftConfigurationFiles.readInitialMembers(directory)).containsExactly(N1, N2);
    }

    @Test
    void initialMembersAreEmptyForJoiningNode() throws Exception {
        RaftConfigurationFiles.writeInitialMembers(directory, List.of());

        assertThat(RaftConfigurationFiles.readInitialMembers(directory)).isEmpty();
    }

    @Test
    void rejectsMissingOrMalformedInitialMembers() throws Exception {
        assertThatThrownBy(() -> RaftConfigurationFiles.readInitialMembers(directory))
                .hasMessageContaining("first-members.properties");

        Files.writeString(directory.resolve("first-members.properties"), "member.n1=10.0.0.1:7400 n1\n");
        assertThatThrownBy(() -> RaftConfigurationFiles.readInitialMembers(directory))
                .hasMessageContaining("invalid member line");
    }

    @Test
    void writesConfigurationThatRatisDidNotWrite() throws Exception {
        assertThat(RaftConfigurationFiles.applied(directory)).isEmpty();

        RaftConfigurationFiles.makeDurable(directory, configuration(7, N1, N2));
        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1, N2);

        RaftConfigurationFiles.makeDurable(directory, configuration(3, N1));
        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1, N2);
    }

    /** Simulates what Ratis leaves behind on a full disk: a truncated file that was moved into place anyway. */
    @Test
    void restoresConfigurationCorruptedByRatis() throws Exception {
        RaftConfigurationFiles.makeDurable(directory, configuration(7, N1, N2));
        var ratis = directory.resolve("raft-meta.conf");

        Files.write(ratis, new byte[0]);
        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1, N2);

        Files.write(ratis, new byte[0]);
        RaftConfigurationFiles.makeDurable(directory, configuration(9, N1));
        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1);
    }

    @Test
    void reportsCorruptConfigurationWhenThereIsNoCopy() throws Exception {
        Files.write(directory.resolve("raft-meta.conf"), new byte[0]);

        assertThatThrownBy(() -> RaftConfigurationFiles.applied(directory)).hasMessageContaining("damaged");
    }

    @Test
    void transferReplacesConfigurationWithHigherIndex() throws Exception {
        for (var abandonedIndex : List.of(7, 9, 30)) {
            RaftConfigurationFiles.makeDurable(directory, configuration(abandonedIndex, N1, N2));

            RaftConfigurationFiles.adoptTransferred(directory, bytes(configuration(7, N2)), 20);

            assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N2);
        }
    }

    @Test
    void transferWithoutConfigurationKeepsStoredOne() throws Exception {
        RaftConfigurationFiles.makeDurable(directory, configuration(9, N1, N2));

        RaftConfigurationFiles.adoptTransferred(directory, ByteBuffer.allocate(0), 20);

        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1, N2);
    }

    @Test
    void rejectsMalformedConfigurationBytes() {
        assertThatThrownBy(() -> RaftConfigurationFiles.adoptTransferred(
                        directory, ByteBuffer.wrap(new byte[] {-1, -1, -1}), 20))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot be read");
    }

    @Test
    void laterConfigurationAtSameIndexAlsoReplacesCopy() throws Exception {
        RaftConfigurationFiles.makeDurable(directory, configuration(7, N1, N2));
        RaftConfigurationFiles.makeDurable(directory, configuration(7, N1));

        Files.write(directory.resolve("raft-meta.conf"), new byte[0]);

        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1);
    }

    @Test
    void conflictIsResolvedWithLastAppliedConfiguration() throws Exception {
        RaftConfigurationFiles.makeDurable(directory, configuration(9, N1, N2));
        var log = log(configuration(6, N1), configuration(9, N2));

        assertThat(RaftConfigurationFiles.resolveConflict(directory, log, 8)).isTrue();

        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1);
        assertThat(RaftConfigurationFiles.resolveConflict(directory, log, 8)).isFalse();
    }

    @Test
    void conflictingConfigurationMovesBeforeLogIfAppliedOneWasPurged() throws Exception {
        RaftConfigurationFiles.makeDurable(directory, configuration(9, N1, N2));
        var log = log(configuration(9, N2));

        assertThat(RaftConfigurationFiles.resolveConflict(directory, log, 8)).isTrue();

        assertThat(RaftConfigurationFiles.applied(directory).orElseThrow()).containsExactly(N1, N2);
        assertThat(RaftConfigurationFiles.keptIndex(directory)).isEqualTo(log.first() - 1);
        assertThat(RaftConfigurationFiles.resolveConflict(directory, log, 8)).isFalse();
    }

    private static RaftLogValidator.Extent log(LogEntryProto... configurations) {
        var byIndex = new TreeMap<Long, LogEntryProto>();
        for (var configuration : configurations) {
            byIndex.put(configuration.getIndex(), configuration);
        }
        return new RaftLogValidator.Extent(5, 10, OptionalLong.empty(), new TreeMap<>(Map.of(5L, 1L)), byIndex);
    }

    private static ByteBuffer bytes(LogEntryProto configuration) {
        return ByteBuffer.wrap(configuration.toByteArray());
    }

    static LogEntryProto configuration(long index, Member... members) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(RaftPeerConverter.peers(List.of(members)))))
                .build();
    }
}
