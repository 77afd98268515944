/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BacklogQueueTest {
    private final List<BacklogQueue> queues =
            BacklogQueue.allOf(new BacklogSize(2, 1000, List.of(100, 300)), new Random(1));
    private final BacklogQueue queue = queues.get(0);

    @Test
    void bodySizesAlternateUntilQueueIsFull() {
        var sizes = LongStream.range(0, queue.messages()).mapToObj(sequence -> queue.body(sequence).length);

        assertThat(sizes).containsExactly(100, 300, 100, 300, 100, 300);
    }

    @Test
    void missingMessageFailsEvenAfterFailover() {
        queue.allowDuplicates();
        queue.receive(queue.body(0));

        assertThatThrownBy(() -> queue.receive(queue.body(2)))
                .hasMessage("queue many-queues-0 delivered message 2 in place of message 1");
    }

    @Test
    void duplicateFailsUnlessThereWasFailover() {
        queue.receive(queue.body(0));

        assertThatThrownBy(() -> queue.receive(queue.body(0))).isInstanceOf(FaultFailure.class);

        queue.allowDuplicates();
        queue.receive(queue.body(0));
        assertThat(queue.received()).isOne();
    }

    @Test
    void bodyThatWasNotSentToQueueFails() {
        var altered = queue.body(0);
        altered[altered.length - 1] ^= 1;
        var truncated = Arrays.copyOf(queue.body(0), 99);

        for (var body : List.of(altered, truncated, new byte[0], queues.get(1).body(0), queue.body(6))) {
            assertThatThrownBy(() -> queue.receive(body)).hasMessageContaining("never sent");
        }
    }

    @Test
    void sendingResumesAtFirstUnconfirmedMessage() {
        queue.confirm(0);
        queue.confirm(2);

        assertThat(queue.confirmed()).isOne();
    }
}
