/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorummq.torture.fault.BacklogSize;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class BacklogOptionsTest {
    @Test
    void defaultBacklogIsLargerThanDefaultHeap() {
        assertThat(size()).isEqualTo(new BacklogSize(12, 25 << 20, List.of(50 << 10)));
    }

    @Test
    void parsesSizesWithAndWithoutUnit() {
        assertThat(size("--backlog-queues=100", "--backlog-queue-size=3G", "--backlog-bodies=200,10k,1M"))
                .isEqualTo(new BacklogSize(100, 3L << 30, List.of(200, 10 << 10, 1 << 20)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--backlog-queues=0",
                "--backlog-queues=10001",
                "--backlog-queue-size=0",
                "--backlog-queue-size=1.5M",
                "--backlog-queue-size=999999999G",
                "--backlog-bodies=11",
                "--backlog-bodies=2M"
            })
    void errorNamesOptionAndAllowedValues(String option) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> size(option))
                .withMessageStartingWith(option + ", allowed: ");
    }

    private static BacklogSize size(String... arguments) {
        return CommandLine.populateCommand(new BacklogOptions(), arguments).size();
    }
}
