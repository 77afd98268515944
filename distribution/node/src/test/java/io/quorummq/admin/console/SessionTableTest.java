/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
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

    @Test
    void spellingsOfAnExternalNameShareOneLimitWithinTheirTenant() {
        var table = new SessionTable(List.of(external("tenant", "external.acme:alice")));

        for (var n = 0; n < 25; n++) {
            var name = (n % 2 == 0 ? "alice" : "ALICE") + "%20".repeat(n);
            table = table.with(external("own" + n, "external:" + name), NOW);
        }

        assertThat(table.sessions()).extracting(ConsoleSession::id).hasSize(21).startsWith("tenant", "own5");
    }

    @Test
    void externalUserOfAFullTableEvictsAnOwnSessionOrElseTheOldestExternalOne() {
        var sessions = new ArrayList<ConsoleSession>();
        for (var n = 0; n < 1000; n++) {
            sessions.add(new ConsoleSession("builtIn" + n, "user" + n, NOW.plusSeconds(1), "p"));
            sessions.add(external("external" + n, "external:user" + n));
        }
        var full = new SessionTable(sessions);

        assertThat(evictedBy(external("new", "external:user7"), full)).containsExactly("external7");
        assertThat(evictedBy(external("new", "external:newcomer"), full)).containsExactly("external0");
        assertThat(evictedBy(new ConsoleSession("new", "shop", NOW.plusSeconds(1), "p"), full))
                .containsExactly("builtIn0");
    }

    private static ConsoleSession external(String id, String user) {
        return new ConsoleSession(id, user, NOW.plusSeconds(1), "sealed:key");
    }

    private static List<String> evictedBy(ConsoleSession added, SessionTable table) {
        var next = table.with(added, NOW);
        return table.sessions().stream()
                .map(ConsoleSession::id)
                .filter(id -> next.find(id).isEmpty())
                .toList();
    }
}
