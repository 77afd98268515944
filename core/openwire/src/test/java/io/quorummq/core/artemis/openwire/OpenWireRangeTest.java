/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.openwire.OpenWireRange.Delivery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the interpretation of ranges with a model of the client. */
final class OpenWireRangeTest {
    @ParameterizedTest
    @CsvSource({"true, 2", "true, 10", "false, 2", "false, 10"})
    void onlyReceivedMessagesAreRemovedAndNoneRemainsInTheEnd(boolean reorders, int priorities) {
        for (var seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var held = new ArrayList<Delivery>();
            var prefetched = new ArrayList<Delivery>();
            var batch = new ArrayList<Delivery>();
            var unidentified = 0;
            for (var step = 0; step < 80 || !prefetched.isEmpty(); step++) {
                if (step < 80 && (prefetched.isEmpty() || random.nextInt(5) < 3)) {
                    var delivery = new Delivery(new MessageId(), 0, step, random.nextInt(priorities));
                    held.add(delivery);
                    prefetched.add(delivery);
                    prefetched.sort(Comparator.comparingInt(one -> reorders ? -one.priority : 0));
                    continue;
                }
                var last = prefetched.remove(0);
                batch.add(last);
                if (prefetched.isEmpty() || random.nextInt(4) == 0) {
                    var received = new OpenWireRange(held, held.indexOf(batch.get(0)), held.indexOf(last))
                            .received(batch.size(), unidentified);
                    assertThat(received.messages()).as("seed %d", seed).noneMatch(prefetched::contains);
                    held.removeAll(received.messages());
                    unidentified = received.unidentified();
                    assertThat(unidentified)
                            .as("seed %d", seed)
                            .isEqualTo(held.size() - prefetched.size())
                            .matches(count -> count == 0 || priorities > 2);
                    batch.clear();
                }
            }
            assertThat(held).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void countThatIncludesAnUnknownMessageRemovesNothingAfterTheLast() {
        var held = IntStream.range(0, 3)
                .mapToObj(i -> new Delivery(new MessageId(), 0, i, 4))
                .toList();

        assertThat(new OpenWireRange(held, 0, 1).received(3, 0).messages()).isEqualTo(held.subList(0, 2));
    }
}
