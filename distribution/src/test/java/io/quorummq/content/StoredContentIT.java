/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import io.quorummq.upgrade.ReleaseFixtures;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets each earlier release store generated messages, which the current build must load and deliver. */
@LongGroup.Upgrade
final class StoredContentIT {
    private static final Logger LOG = LoggerFactory.getLogger(StoredContentIT.class);

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void messagesThatAReleaseHasConfirmedAreDelivered(ReleaseFixtures release, @TempDir Path directory)
            throws Exception {
        var report = new SearchRound(TestSeed.get(), 0, 40, release).run(directory);

        LOG.info("Release {} has {}", release, report.isEmpty() ? "passed" : "failed. " + report);
        assertThat(report).isEmpty();
    }
}
