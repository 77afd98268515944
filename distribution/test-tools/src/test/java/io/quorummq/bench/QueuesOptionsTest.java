/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class QueuesOptionsTest {
    @Test
    void defaultsHaveRoomForFiftyThousandQueues() {
        var settings = CommandLine.populateCommand(new QueuesOptions()).settings();

        assertThat(settings.queues()).isEqualTo(50_000);
        assertThat(settings.shardQueues()).isEqualTo(10_000);
        assertThat(settings.clusters().heap()).isEqualTo("4g");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --queues=99         | --queues=99, allowed: 100 to 100000
        --queues=400        | --shard-queues=10000, allowed: 50 to 200
        --shard-queues=3000 | --shard-queues=3000, allowed: 3125 to 25000
        """)
    void thresholdMustCauseSplitsButNotTooMany(String option, String error) {
        var options = CommandLine.populateCommand(new QueuesOptions(), option);

        assertThatThrownBy(options::settings).hasMessage(error);
    }
}
