/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SilentMemberCheckTest {
    private final List<String> vanished = new ArrayList<>();
    private final SilentMemberCheck members = new SilentMemberCheck(vanished::add);

    @Test
    void onlyAMemberThatStaysSilentHasVanished() {
        check(silent("n2", 9_000), silent("n3", 9_000));
        check(silent("n2", 10_000), silent("n3", 20));

        assertThat(vanished).containsExactly("n2");
    }

    @Test
    void replacementKeepsItsConnectionsWhileItsPredecessorIsSilent() {
        check(silent("n2", 9_000), silent("n2", 20));
        check(silent("n2", 10_000), silent("n2", 20));

        assertThat(vanished).isEmpty();
    }

    private void check(ReplicaLag... followers) {
        members.check(List.of(followers), Duration.ofSeconds(5));
    }

    private static ReplicaLag silent(String label, long millis) {
        return new ReplicaLag(UUID.randomUUID(), label, 0, 0, millis);
    }
}
