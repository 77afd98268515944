/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** A listener that ignores all group events, as a base class for tests that need only some of them. */
class NoopGroupEventListener implements GroupEventListener {
    @Override
    public void leaderReady(long term) {}

    @Override
    public void leadershipLost() {}

    @Override
    public void leaderChanged() {}

    @Override
    public void applied(long index, int bytes) {}

    @Override
    public void checkpointBegins() {}

    @Override
    public void checkpointEnds(long index) {}

    @Override
    public CompletableFuture<@Nullable TermIndex> snapshotTransferNeeded(String leaderAddress, long firstInLog) {
        return new CompletableFuture<>();
    }

    @Override
    public void closedByRatis() {}

    @Override
    public void notAMember() {}
}
