/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BacklogLedgerTest {
    private final BacklogLedger ledger = new BacklogLedger();

    /** Each received message is written as three digits: its run, its producer and its number. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        in order                        | 100 101 102 103 110 200     | true
        in any order                    | 200 103 110 100 102 101     | true
        one is lost                     | 100 101 102 103 110         | false
        one is duplicated               | 100 101 102 103 110 200 101 | false
        a duplicate replaces a lost one | 100 101 101 103 110 200     | false
        the numbers have the same sum   | 100 100 103 103 110 200     | false
        one is of the wrong producer    | 100 101 102 103 100 200     | false
        one is of the wrong run         | 100 101 102 103 110 100     | false
        """)
    void everyMessageMustArriveExactlyOnce(String name, String received, boolean isClean) {
        ledger.sent(1, 0, 4);
        ledger.sent(1, 1, 1);
        ledger.sent(2, 0, 1);

        for (var id : received.split(" ", -1)) {
            ledger.received(Optional.of(
                    new BenchMessageStamp(id.charAt(0) - '0', id.charAt(1) - '0', id.charAt(2) - '0', 0, 0)));
        }

        assertThat(ledger.balance().isClean()).as(name).isEqualTo(isClean);
    }

    @Test
    void messageWithoutStampNeitherReplacesOneNorIsIgnored() {
        ledger.sent(1, 0, 1);

        ledger.received(Optional.empty());
        assertThat(ledger.balance().describe())
                .isEqualTo("1 messages sent, 1 received, with losses or duplicates  FAILED");

        ledger.received(Optional.of(new BenchMessageStamp(1, 0, 0, 0, 0)));
        assertThat(ledger.balance().isClean()).isFalse();
    }
}
