/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.admin.console.ConsoleSession;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionTableTest {
    private static final Instant NOW = Instant.ofEpochSecond(1000);

    @Test
    void evictsExpiredAndOwnOldestSessionsButNotThoseOfOthers() {
        var later = NOW.plusSeconds(1);
        var table = new SessionTable(List.of(
                new ConsoleSession("over", "support", NOW, "p"), new ConsoleSession("other", "support", later, "p")));

        for (var n = 0; n < 25; n++) {
            table = table.with(new ConsoleSession("own" + n, "shop", later, "p"), NOW);
        }

        assertThat(SessionTable.parse(table.text()).sessions())
                .extracting(ConsoleSession::id)
                .hasSize(21)
                .startsWith("other", "own5");
    }
}
