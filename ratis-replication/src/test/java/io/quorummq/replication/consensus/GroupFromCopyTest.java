/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SimulatedDisk;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreCopy;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a new Raft group in which only some of the initial replicas have the copy of the files with which it begins. */
@Tag("slow")
final class GroupFromCopyTest {
    private static final FileName COPIED = new FileName("journal/copied");

    @Test
    void initialReplicaWithoutTheCopyVotesOnlyAfterItHasReceivedASnapshot(@TempDir Path directory) throws Exception {
        try (var group = new FileBackedCluster(directory, 3, TestCluster.settings())) {
            var nodes = group.cluster().nodes;
            var withoutCopy = nodes.get(0);
            withoutCopy.raft.open(StartupMode.JOINING);
            for (var node : group.cluster().othersThan(withoutCopy)) {
                copyInto(group.files(node));
                node.raft.open(StartupMode.FIRST_START);
            }

            var first = group.cluster().leader();
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> withoutCopy.raft.part() == RaftMember.Participation.MEMBER);
            group.assertReplicasIdentical();
            first.raft.close();

            assertThat(first).isNotSameAs(withoutCopy);
            assertThat(group.state(withoutCopy).store().table().find(COPIED)).isPresent();
            await("an election that needs its vote")
                    .atMost(TestCluster.PATIENCE)
                    .until(() ->
                            nodes.stream().anyMatch(node -> node.leadership().isPresent()));
        }
    }

    private static void copyInto(Path files) throws IOException {
        try (var source = Store.open(new SimulatedDisk(), StoreSettings.DEFAULT)) {
            source.recover(-1);
            var operations = List.<FileOperation>of(
                    new FileOperation.Create(FileId.FIRST, COPIED),
                    new FileOperation.Write(FileId.FIRST, 0, ByteBuffer.wrap(new byte[] {1, 2, 3})));
            source.apply(new LogPosition(7, 0), new Entry(7, 1, 0, operations));
            var image = source.image(name -> true);
            try (var copy = new StoreCopy(new LocalDisk(files), image)) {
                copy.seal(image, 0);
            }
        }
    }
}
