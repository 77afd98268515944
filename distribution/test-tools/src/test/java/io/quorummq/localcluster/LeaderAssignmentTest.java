/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderAssignmentTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3", "n4", "n5", "n6");
    private static final List<String> LOW = ALL.subList(0, 3);
    private static final List<String> HIGH = ALL.subList(3, 6);

    @Test
    void sixNodesLeadOneOfSixDataShardsEach() {
        var voters = List.of(ALL, LOW, HIGH, LOW, HIGH, LOW, HIGH);

        var leaders = LeaderAssignment.of(voters);

        assertThat(leaders).containsExactly("n1", "n1", "n4", "n2", "n5", "n3", "n6");
    }

    @Test
    void earlierChoiceIsRevisedIfALaterShardNeedsTheNode() {
        var voters = List.of(LOW, List.of("n1", "n2"), List.of("n1"));

        assertThat(LeaderAssignment.of(voters)).containsExactly("n3", "n2", "n1");
    }

    @Test
    void shardWithoutVotersIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> LeaderAssignment.of(List.of(ALL, List.of())));
    }
}
