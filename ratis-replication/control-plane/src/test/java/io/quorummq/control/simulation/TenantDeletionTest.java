/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.core.Precondition;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Interrupts the deletion of a tenant whose home is shard 1, and whose name "b" is on shard 2. */
class TenantDeletionTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL_PERIOD = Duration.ofNanos(100_000);
    private static final TenantName ACME = new TenantName("acme");

    private final EventLoop loop = new EventLoop(1);
    private final SimulatedCluster cluster = new SimulatedCluster(loop, 3, 2);
    private final List<CompletableFuture<Void>> sends = new ArrayList<>();
    private long createdMillis;

    @BeforeEach
    void spreadTenant() {
        cluster.nodes.forEach(SimulatedNode::start);
        loop.runFor(LIMIT);
        var tenant = new Tenant(ACME, Map.of()).withSpread(true);
        assertThat(ended(coordinator().tenants.create(tenant, OptionalInt.of(1)).toCompletableFuture()))
                .isCompleted();
        var split = new SplitRequest(ACME.value(), NameRange.ofPrefix("b").text(), true, false);
        assertThat(ended(coordinator().shards.execute(0, Call.of(AdminCommands.SHARD_SPLIT, split))))
                .isCompleted();
        loop.runFor(LIMIT.multipliedBy(2));
        createdMillis = engine(2).get(ACME).createdMillis();
    }

    @Test
    void sendAfterTheHomeHasDecidedIsRejected() {
        when(() -> !engine(1).exists(ACME), this::sendToPart);

        assertThat(delete()).isCompleted();

        assertThat(sends).singleElement().matches(CompletableFuture::isCompletedExceptionally);
        assertThat(engine(2).exists(ACME)).isFalse();
    }

    @Test
    void sendBeforeItsShardIsClosedKeepsTheTenantUsable() {
        when(this::isHomeClosed, this::sendToPart);

        assertThat(delete()).isCompletedExceptionally();

        assertThat(engine(2).messages()).hasSize(1);
        assertThat(ended(send(1, "a"))).isCompleted();
    }

    @Test
    void nextLeaderOfShardZeroReopensTheTenant() {
        when(this::isHomeClosed, cluster.group(0).leader().orElseThrow().node::crash);

        var unused = delete();
        loop.runFor(LIMIT);

        assertThat(ended(send(1, "a"))).isCompleted();
        assertThat(ended(send(2, "b"))).isCompleted();
    }

    /** Polls with events, because the deletion runs to its end within one step of the loop. */
    private void when(BooleanSupplier condition, Runnable action) {
        loop.after(POLL_PERIOD, () -> {
            if (condition.getAsBoolean()) {
                action.run();
            } else {
                when(condition, action);
            }
        });
    }

    private boolean isHomeClosed() {
        return !engine(1).ownership().deletionStages().isEmpty();
    }

    private CompletableFuture<Void> delete() {
        return ended(coordinator().tenants.delete(ACME, Precondition.NONE).toCompletableFuture());
    }

    private void sendToPart() {
        sends.add(send(2, "b"));
    }

    private CompletableFuture<Void> send(int shard, String name) {
        return engine(shard).send(new Message(ACME, createdMillis, name, 1));
    }

    private SimulatedEngine engine(int shard) {
        return cluster.engines().stream()
                .filter(engine -> engine.shard() == shard)
                .findFirst()
                .orElseThrow();
    }

    private SimulatedProcess coordinator() {
        return cluster.group(0).leader().orElseThrow().node.process().orElseThrow();
    }

    private <T> CompletableFuture<T> ended(CompletableFuture<T> response) {
        loop.runUntil(response::isDone, LIMIT);
        return response;
    }
}
