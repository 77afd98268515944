/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.queue.UnreadableStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UnreadableItemWarningsTest {
    @Test
    void namesTheFirstQueuesAndCountsTheRest() {
        var items = IntStream.range(0, 7)
                .mapToObj(n -> new UnreadableStatus(UnreadableKind.MESSAGE, "q" + n, 1, List.of("17"), "bad"))
                .toList();

        assertThat(UnreadableItemWarnings.describe(2, items))
                .hasSize(6)
                .startsWith(
                        "unreadable data on shard 2: message 17 of queue q0 (bad): run 'quorummq quarantine list q0'")
                .endsWith("unreadable data on shard 2: 2 more in other queues or objects");
    }
}
