/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.state.MemoryState;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SimulatedDisk;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileStateMachineTest {
    private final List<String> halts = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final ClientId writer = ClientId.randomId();
    private final MemoryState state = new MemoryState();
    private final FileStateMachine machine = machine(RaftLogValidator.Extent.EMPTY);

    @Test
    void logWriteFailureHaltsProcess() {
        machine.notifyLogFailed(
                new IOException("No space left on device"),
                LogEntryProto.newBuilder().setTerm(2).setIndex(17).build());

        assertThat(halts).hasSize(1);
        assertThat(halts.get(0))
                .startsWith(HaltHandler.LOG_FAILED + " ")
                .contains("index 17", "No space left on device");
    }

    @Test
    void reportsGroupClosedByRatis() throws Exception {
        machine.close();
        machine.notifyServerShutdown(RoleInfoProto.getDefaultInstance(), false);

        assertThat(events).containsExactly("closed by Ratis", "not a member");
    }

    @Test
    void intentionalCloseDoesNotHalt() throws Exception {
        machine.expectClose();
        machine.close();
        machine.notifyServerShutdown(RoleInfoProto.getDefaultInstance(), true);

        assertThat(halts).isEmpty();
        assertThat(events).isEmpty();
    }

    @Test
    void reportsLeaderReadyWithTermOfConfigurationEntry() {
        machine.notifyConfigurationChanged(5, 100, RaftConfigurationProto.getDefaultInstance());
        machine.notifyLeaderReady();
        machine.notifyNotLeader(List.of());

        assertThat(events).containsExactly("ready 5", "lost");
    }

    @Test
    void nodeTooFarBehindKeepsSnapshotNoticePending() {
        var asked =
                machine.notifyInstallSnapshotFromLeader(RoleInfoProto.getDefaultInstance(), TermIndex.valueOf(3, 500));

        assertThat(asked).isNotDone();
        assertThat(machine.requestedSnapshotIndex()).isEqualTo(500);
    }

    @Test
    void needsNoSnapshotWhenLeaderLogIsComplete() {
        var asked =
                machine.notifyInstallSnapshotFromLeader(RoleInfoProto.getDefaultInstance(), TermIndex.valueOf(0, 0));

        assertThat(asked).isCompletedWithValue(null);
        assertThat(machine.requestedSnapshotIndex()).isEqualTo(-1);
    }

    @Test
    void acceptsEntriesOnlyFromOwnWriter() throws Exception {
        assertThat(machine.startTransaction(request(writer)).getException()).isNull();
        assertThat(machine.startTransaction(request(ClientId.randomId())).getException())
                .hasMessageContaining("does not accept entries from client");
    }

    @Test
    void rejectsGapBetweenCheckpointAndLog() {
        var gapped = machine(log(10, 20, Map.of(10L, 3L)));

        assertThatThrownBy(gapped::load)
                .isInstanceOfSatisfying(
                        MissingEntriesException.class,
                        e -> assertThat(e.indexWanted()).isEqualTo(9))
                .hasMessageContaining("the log begins at entry 10, but the last checkpoint ends at -1");
    }

    @Test
    void discardsLogThatConflictsWithTransferredSnapshot() throws Exception {
        var disk = new SimulatedDisk();
        var files = new StoreState("0", disk, StoreSettings.DEFAULT);
        files.recover(-1);
        files.skip(new LogPosition(5, 10));
        var position = files.checkpoint().get(10, TimeUnit.SECONDS);
        assertThat(position.index()).isEqualTo(10);

        assertThat(isOver(files, Map.of(8L, 3L))).isTrue();
        assertThat(isOver(files, Map.of(8L, 3L, 10L, 5L))).isFalse();
        files.close();
    }

    @Test
    void obsoleteLogDoesNotOverrideTransferredConfiguration(@TempDir Path directory) throws Exception {
        var files = new StoreState("0", new SimulatedDisk(), StoreSettings.DEFAULT);
        files.recover(-1);
        files.skip(new LogPosition(5, 10));
        files.checkpoint().get(10, TimeUnit.SECONDS);
        RaftConfigurationFiles.makeDurable(directory, RaftConfigurationFilesTest.configuration(9));
        var recovery = recovery(files, log(8, 15, Map.of(8L, 3L)));

        recovery.reconcileConfiguration(directory, recovery.recover().index());

        assertThat(RaftConfigurationFiles.keptIndex(directory)).isEqualTo(9);
        files.close();
    }

    private boolean isOver(StoreState files, Map<Long, Long> terms) throws IOException {
        var recovery = recovery(files, log(8, 15, terms));
        recovery.recover();
        return recovery.isLogObsolete();
    }

    private static RaftLogValidator.Extent log(long first, long last, Map<Long, Long> terms) {
        return new RaftLogValidator.Extent(first, last, OptionalLong.empty(), new TreeMap<>(terms), new TreeMap<>());
    }

    private static LogRecovery recovery(ReplicatedState replicated, RaftLogValidator.Extent log) {
        return new LogRecovery("0", replicated, log, () -> 0);
    }

    private FileStateMachine machine(RaftLogValidator.Extent log) {
        return new FileStateMachine(
                "0",
                state,
                new ClusterClock(InstantSource.system(), System::nanoTime),
                (code, reason, cause) -> halts.add(code + " " + reason),
                recovery(state, log),
                writer,
                new NoopGroupEventListener() {
                    @Override
                    public void leaderReady(long term) {
                        events.add("ready " + term);
                    }

                    @Override
                    public void leadershipLost() {
                        events.add("lost");
                    }

                    @Override
                    public void closedByRatis() {
                        events.add("closed by Ratis");
                    }

                    @Override
                    public void notAMember() {
                        events.add("not a member");
                    }
                });
    }

    private static RaftClientRequest request(ClientId client) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(RaftPeerId.valueOf("n1"))
                .setGroupId(RaftGroupId.valueOf(new UUID(1, 1)))
                .setCallId(1)
                .setMessage(Message.valueOf("x"))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }
}
