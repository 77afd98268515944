/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.ScheduledBackupStatus;
import io.quorummq.control.protocol.ScheduledBackupStatus.State;
import io.quorummq.control.protocol.ScheduledBackupStatus.TimeSpan;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what a node knows about the backups of the others. */
final class BackupPeersTest {
    private static final List<Member> NODES =
            List.of(new Member(new UUID(0, 1), "n1", "host1", 7400), new Member(new UUID(0, 2), "n2", "host2", 7400));
    private static final ScheduledBackupStatus READY = new ScheduledBackupStatus(
            State.READY, Optional.of(new TimeSpan(Instant.ofEpochSecond(10), Instant.ofEpochSecond(20))));

    private CompletableFuture<byte[]> response = CompletableFuture.completedFuture(JsonCodec.bytes(READY));

    @Test
    void backupOfASilentNodeStillCounts() {
        var peers = new BackupPeers("n2", () -> NODES, (node, service, request, limit) -> response);
        assertThat(peers.ask()).isEqualTo(Map.of("n1", READY));

        response = CompletableFuture.failedFuture(new IOException("connection refused"));

        assertThat(peers.ask()).isEqualTo(Map.of("n1", new ScheduledBackupStatus(State.UNAVAILABLE, READY.newest())));
    }
}
