/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.admin.console.Session;
import io.quorummq.replication.peer.PeerRefusal;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClusterSessionsTest {
    @Test
    void nodeWithoutFilesOrLeaderFindsLocalSessionsAndFailsOtherLookups() {
        var closed = new ClusterFiles(() -> {
            throw new IllegalStateException("not open");
        });
        var sessions = new ClusterSessions(
                closed, request -> CompletableFuture.failedFuture(new PeerRefusal("no leader")), () -> Instant.EPOCH);
        var own = new Session("own", "shop", Instant.ofEpochSecond(60), "p");

        sessions.begin(own).join();

        assertThat(sessions.find("own")).isCompletedWithValue(Optional.of(own));
        assertThat(sessions.find("other")).isCompletedExceptionally();
        sessions.end("own").join();
        assertThat(sessions.find("own")).isCompletedExceptionally();
    }
}
