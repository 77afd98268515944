/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.management.QueueBalance;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the verdict on a series of samples, ten per second. */
final class DiscrepancyTest {
    /** The shortfalls repeat. Those with a star are sampled while the queue has work in progress. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # shortfalls      | traffic | seconds | verdict
            1                 | true    | 59      | CHANGING
            1                 | true    | 61      | MISSING
            1 2 1 7* 1 0 1 0* | true    | 61      | MISSING
            -1 5* -1 -2       | true    | 61      | SURPLUS
            3* 1* 2* 1*       | true    | 600     | CHANGING
            3* 1* 2* 0        | true    | 600     | REFUTED
            1 1 0             | true    | 600     | REFUTED
            1 -1              | true    | 600     | REFUTED
            1*                | false   | 80      | MISSING
            """)
    void onlyADifferenceThatLastsIsConfirmed(String shortfalls, boolean hasTraffic, int seconds, String verdict) {
        var samples = shortfalls.split(" ");
        var discrepancy = new Discrepancy(new QueueBalance(0, 0, Map.of(), 0), 0);

        for (var n = 0; n < seconds * 10 && !discrepancy.isRefuted(); n++) {
            var sample = samples[n % samples.length];
            var balance = new QueueBalance(0, hasTraffic ? n : 0, Map.of(), 0);
            discrepancy.observe(balance, Long.parseLong(sample.replace("*", "")), !sample.endsWith("*"), n * 100L);
        }

        assertThat(discrepancy.isRefuted() ? "REFUTED" : discrepancy.state().name())
                .isEqualTo(verdict);
    }
}
