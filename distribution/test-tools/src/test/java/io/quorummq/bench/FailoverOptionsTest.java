/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class FailoverOptionsTest {
    private static final long LARGE_DISK = 1L << 40;

    @Test
    void defaultsAreTenThousandQueuesAndTenMillionMessages() {
        var settings = options().settings(LARGE_DISK);

        assertThat(settings.kills()).isEqualTo(5);
        assertThat(settings.idleQueues()).isEqualTo(10_000);
        assertThat(settings.messages()).isEqualTo(10_000_000);
        assertThat(settings.queues()).isEqualTo(30);
        assertThat(settings.messageBytes()).isEqualTo(100);
        assertThat(settings.settle()).hasSeconds(10);
        assertThat(settings.electionTimeoutMillis()).isEqualTo(500);
    }

    @Test
    void skippedCasesNeedNoDiskSpace() {
        var settings = options("--idle-queues=0", "--messages=0").settings(0);

        assertThat(settings.idleQueues()).isZero();
        assertThat(settings.messages()).isZero();
    }

    @Test
    void diskMustHoldTheBacklogOnEveryNode() {
        assertThatThrownBy(() -> options().settings(6L << 30))
                .hasMessageStartingWith("--messages=10000000, allowed: at most 2147483, because the disk of ")
                .hasMessageEndingWith(" has only 6144 MB free");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --kills=0             | --kills=0, allowed: 1 to 100
        --idle-queues=99      | --idle-queues=99, allowed: 0, or 100 to 100000
        --messages=-1         | --messages=-1, allowed: 0, or 1000 to 1000000000
        --dead-letters=150    | --dead-letters=150, allowed: a multiple of 100
        --queues=0            | --queues=0, allowed: 1 to 1000
        --message-size=53     | --message-size=53, allowed: 54 to 65536
        --settle=2            | --settle=2, allowed: 3 to 3600
        --election-timeout=99 | --election-timeout=99, allowed: 100 to 60000
        """)
    void invalidOptionIsRejected(String option, String error) {
        assertThatThrownBy(() -> options(option).settings(LARGE_DISK)).hasMessage(error);
    }

    private static FailoverOptions options(String... arguments) {
        return CommandLine.populateCommand(new FailoverOptions(), arguments);
    }
}
