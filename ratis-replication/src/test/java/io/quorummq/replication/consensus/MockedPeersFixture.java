/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.FreePort;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.RecordingLeadershipHandler;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** A test fixture with one real node whose other group members are {@link MockPeers}. */
final class MockedPeersFixture implements AutoCloseable {
    private final MockPeers mocks;
    private final SafetyReportingState state;
    private final TestCluster.Node node;
    private volatile PeerRequests requests;

    /** The term and log of the node between two rounds. */
    record Observation(long term, ModelEntry log) {}

    MockedPeersFixture(Path directory, RaftSettings settings, long seed) throws IOException {
        this(directory, settings, seed, unused -> {});
    }

    /** Prepares the mock peers before the node opens and can start an election. */
    MockedPeersFixture(Path directory, RaftSettings settings, long seed, Consumer<MockPeers> preparation)
            throws IOException {
        var self = new Member(UUID.randomUUID(), "n1", "127.0.0.1", FreePort.next());
        mocks = new MockPeers(self, seed);
        preparation.accept(mocks);
        state = new SafetyReportingState(mocks.checker());
        node = new TestCluster.Node(
                new ShardId("0", UUID.randomUUID()),
                self,
                mocks.emptyLog().members(),
                directory,
                settings,
                new RecordingLeadershipHandler(),
                state,
                null);
        node.raft.open(RaftMember.StartupMode.FIRST_START);
        requests = new PeerRequests(node);
    }

    MockPeers mocks() {
        return mocks;
    }

    PeerRequests requests() {
        return requests;
    }

    RaftMember raft() {
        return node.raft;
    }

    LogPosition applied() {
        return state.applied();
    }

    /** Gives the closed node the state and the configuration that a snapshot transfer delivers. */
    void installSnapshot(ModelEntry snapshot, ModelEntry configuration) throws IOException {
        var withoutTerm = configuration.toProto().toBuilder().clearTerm().build();
        RaftConfigurationFiles.adoptTransferred(
                node.log(), ByteBuffer.wrap(withoutTerm.toByteArray()), snapshot.index());
        state.installSnapshot(snapshot.position());
    }

    /** Takes a checkpoint and waits until the first log segment has been purged. */
    void purgeLog() {
        FileBackedCluster.purge(List.of(node));
    }

    /** Opens the node after it was closed. */
    void reopen() throws IOException {
        requests.close();
        node.raft.open(RaftMember.StartupMode.RESTART);
        requests = new PeerRequests(node);
    }

    /** Reads the node's term and last entry from the reply to a pre-vote, and has the checker verify the round. */
    Observation endRound() throws IOException {
        assertThat(node.halts).isEmpty();
        var reply = requests.preVote(mocks.peers().get(0), 0, mocks.emptyLog());
        var log = mocks.checker()
                .endRound(
                        reply.getTerm(),
                        ModelEntry.positionOf(reply.getLastEntry()),
                        node.raft.membership().members());
        return new Observation(reply.getTerm(), log);
    }

    @Override
    public void close() throws IOException {
        requests.close();
        try {
            node.raft.close();
        } finally {
            node.calls.close();
            mocks.close();
        }
    }
}
