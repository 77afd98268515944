/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

final class ReceivedSequenceTest {
    private final ReceivedSequence sequence = new ReceivedSequence("orders");

    @Test
    void duplicateFailsEvenIfItsSendWasNotConfirmed() {
        sequence.delivered(0, false);

        assertThatThrownBy(() -> sequence.delivered(0, false)).hasMessage("queue orders stored message 0 twice");
    }

    @Test
    void confirmedMessageMustNotBeOvertaken() {
        sequence.delivered(1, false);

        assertThatThrownBy(() -> sequence.delivered(0, true))
                .hasMessage("queue orders delivered message 0 after message 1");
    }

    @Test
    void unconfirmedAndRedeliveredMessagesMayArriveLate() {
        sequence.delivered(2, true);
        sequence.delivered(0, false);
        sequence.redelivered(1);
        sequence.redelivered(2);

        assertThat(sequence.missing(upTo(3)).stream()).isEmpty();
        assertThat(sequence.checked()).isEqualTo(2);
    }

    @Test
    void confirmedMessagesThatHaveNotArrivedAreMissing() {
        sequence.delivered(0, true);
        sequence.delivered(2, true);

        assertThat(sequence.missing(upTo(4)).stream()).containsExactly(1, 3);
    }

    private static BitSet upTo(int end) {
        var numbers = new BitSet();
        numbers.set(0, end);
        return numbers;
    }
}
