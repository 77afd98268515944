/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class BacklogBenchOptionsTest {
    private static final long LARGE_DISK = 1L << 40;

    @Test
    void defaultStepsEndAtHundredMillionMessages() {
        var settings = options().settings(LARGE_DISK);

        assertThat(settings.steps()).containsExactly(10_000L, 100_000L, 1_000_000L, 10_000_000L, 100_000_000L);
        assertThat(settings.messageBytes()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        10000  | [10000]
        100001 | [10000, 100001]
        200000 | [10000, 100000, 200000]
        """)
    void everyStepAtLeastDoublesTheBacklog(long messages, String steps) {
        assertThat(options("--messages=" + messages).settings(LARGE_DISK).steps())
                .hasToString(steps);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --messages=9999      | 1000 | --messages=9999, allowed: 10000 to 1000000000
        --message-size=65537 | 1000 | --message-size=65537, allowed: 54 to 65536
        --message-size=624   | 2    | --messages=100000000, allowed: at most 1048576, because the disk of
        --messages=10000     | 0    | --messages=10000, allowed: at most 0, because the disk of
        """)
    void invalidOptionOrSmallDiskIsRejected(String option, long diskGigabytes, String error) {
        assertThatThrownBy(() -> options(option).settings(diskGigabytes << 30)).hasMessageStartingWith(error);
    }

    private static BacklogBenchOptions options(String... arguments) {
        return CommandLine.populateCommand(new BacklogBenchOptions(), arguments);
    }
}
