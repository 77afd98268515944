/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that the checker of {@code torture --standby} finds what it is meant to find. */
final class SiteHistoryTest {
    private final SiteHistory history = new SiteHistory();

    @Test
    void promotionExcusesOnlyWhatTheOldPrimaryConfirmedInItsPeriod() {
        history.declare(new SiteHistory.Loss(Set.of("old"), at(10), at(20)));
        history.sent("before", by("old", 9));
        history.sent("excused", by("old", 11));
        history.sent("on the new site", by("new", 11));
        history.sent("after", by("old", 21));
        history.sent("received", by("old", 1));
        history.received("received", at(2));

        assertThat(history.check(at(30)))
                .map(line -> line.substring(0, line.indexOf(',')))
                .containsExactlyInAnyOrder("lost: before", "lost: on the new site", "lost: after");
    }

    @Test
    void deletedMessageMayReturnOnlyIfItsDeletionWasLost() {
        history.deleted("final", by("old", 9));
        history.deleted("excused", by("old", 11));
        history.received("final", at(25));
        history.received("excused", at(25));
        history.declare(new SiteHistory.Loss(Set.of("old"), at(10), at(20)));

        assertThat(history.check(at(30))).singleElement().asString().startsWith("received after its deletion: final");
    }

    private static SiteHistory.Confirmation by(String node, int second) {
        return new SiteHistory.Confirmation(node, at(second));
    }

    private static Instant at(int second) {
        return Instant.ofEpochSecond(second);
    }
}
