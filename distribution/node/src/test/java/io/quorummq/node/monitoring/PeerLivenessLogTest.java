/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.leadership.ReplicaLag;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PeerLivenessLogTest {
    private List<ReplicaLag> lags = List.of();
    private final PeerLivenessLog absences = new PeerLivenessLog(0, () -> lags);

    @Test
    void reportsNodeAsUnresponsiveUntilItRespondsAgain() {
        lags = List.of(lag("n2", 100), lag("n3", 6_000));
        absences.check();
        assertThat(absences.unresponsiveNodes()).containsExactly("n3");

        lags = List.of(lag("n2", 100), lag("n3", 20));
        absences.check();
        assertThat(absences.unresponsiveNodes()).isEmpty();
    }

    @Test
    void clearsUnresponsiveNodesAfterLosingLeadership() {
        lags = List.of(lag("n3", 6_000));
        absences.check();

        lags = List.of();
        absences.check();

        assertThat(absences.unresponsiveNodes()).isEmpty();
    }

    private static ReplicaLag lag(String label, long silenceMillis) {
        return new ReplicaLag(UUID.randomUUID(), label, 7, 700, silenceMillis);
    }
}
