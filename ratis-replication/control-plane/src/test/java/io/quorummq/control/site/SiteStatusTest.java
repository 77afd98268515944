/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SiteStatusTest {
    private static final Instant COPIED = Instant.parse("2027-01-01T00:00:00Z");

    @Test
    void standbyThatLagsCannotTakeOver() {
        var progress = new SiteStatus.Progress(List.of(7L), COPIED.toEpochMilli(), 0, "");
        var status = new SiteStatus(null, "s1", SiteRole.STANDBY, 0, null, null, true, progress, Optional.empty());

        assertThat(status.obstacle(COPIED.plusSeconds(30))).isEmpty();
        assertThat(status.obstacle(COPIED.plusSeconds(31))).contains("is 31 s behind; allowed: 30 s");
    }
}
