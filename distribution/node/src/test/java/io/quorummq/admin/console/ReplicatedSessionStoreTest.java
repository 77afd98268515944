/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReplicatedSessionStoreTest {
    @Test
    void nodeWithoutFilesOrLeaderFindsLocalSessionsAndFailsOtherLookups() {
        var closed = new ClusterFiles(() -> {
            throw new IllegalStateException("not open");
        });
        var sessions = new ReplicatedSessionStore(
                closed,
                request -> CompletableFuture.failedFuture(new PeerRejectedException("no leader")),
                () -> Instant.EPOCH);
        var own = new ConsoleSession("own", "shop", Instant.ofEpochSecond(60), "p");

        sessions.begin(own).join();

        assertThat(sessions.find("own")).isCompletedWithValue(Optional.of(own));
        assertThat(sessions.find("other")).isCompletedExceptionally();
        sessions.end("own").join();
        assertThat(sessions.find("own")).isCompletedExceptionally();
    }
}
