/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static io.quorummq.control.routing.NodeReadiness.ReplicaState.CATCHING_UP;
import static io.quorummq.control.routing.NodeReadiness.ReplicaState.LEADERLESS;
import static io.quorummq.control.routing.NodeReadiness.ReplicaState.READY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class NodeReadinessTest {
    private final AtomicLong nanos = new AtomicLong();
    private final NodeReadiness readiness = new NodeReadiness(nanos::get);

    @Test
    void becomesReadyWithAllReplicasAndStaysReadyWithAny() {
        assertThat(readiness.update(List.of(READY, CATCHING_UP))).isFalse();
        nanos.addAndGet(Duration.ofHours(1).toNanos());
        assertThat(readiness.update(List.of(READY, CATCHING_UP))).isFalse();
        assertThat(readiness.update(List.of(READY, READY))).isTrue();
        assertThat(readiness.update(List.of(LEADERLESS, READY))).isTrue();
        assertThat(readiness.update(List.of(LEADERLESS, CATCHING_UP))).isFalse();
        assertThat(readiness.update(List.of(READY, CATCHING_UP))).isFalse();
    }

    @Test
    void waitsOneMinuteForAShardWithoutALeader() {
        assertThat(readiness.update(List.of(READY, LEADERLESS))).isFalse();
        nanos.addAndGet(Duration.ofSeconds(59).toNanos());
        assertThat(readiness.update(List.of(READY, LEADERLESS))).isFalse();
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(readiness.update(List.of(READY, LEADERLESS))).isTrue();
    }
}
