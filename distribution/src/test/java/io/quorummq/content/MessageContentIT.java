/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import io.quorummq.upgrade.ReleaseFixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Searches for messages that are confirmed but not delivered as they were sent; see docs/internals/content-testing.md. */
@LongGroup.Seeds
@LongGroup.Limits
final class MessageContentIT {
    private static final Logger LOG = LoggerFactory.getLogger(MessageContentIT.class);

    static {
        // The AMQP client leaks buffers, so a long search leaves them to the garbage collector.
        if (Integer.getInteger(SearchRound.PROPERTY + "minutes", 0) > 0) {
            System.setProperty("io.netty.allocator.type", "unpooled");
            System.setProperty("io.netty.maxDirectMemory", "0");
        }
    }

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void messageIsRejectedOrDeliveredWithEqualContent() throws Exception {
        var seed = TestSeed.get();
        var end = Instant.now().plus(Duration.ofMinutes(Integer.getInteger(SearchRound.PROPERTY + "minutes", 0)));
        int round = Integer.getInteger(SearchRound.PROPERTY + "round", 0);
        var release = Optional.ofNullable(System.getProperty(SearchRound.PROPERTY + "release"))
                .map(ReleaseFixtures::valueOf)
                .orElse(null);
        var reports = new StringBuilder();

        do {
            var report = new SearchRound(seed, round, round == 0 ? 40 : 150, release).run(directory);
            LOG.info("Round {} has {}", round++, report.isEmpty() ? "passed" : "failed. " + report);
            reports.append(report);
        } while (Instant.now().isBefore(end)
                && (reports.isEmpty() || Boolean.getBoolean(SearchRound.PROPERTY + "keep-going")));

        assertThat(reports.toString()).isEmpty();
    }
}
