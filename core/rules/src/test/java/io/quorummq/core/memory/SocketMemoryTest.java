/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which connections are closed for their unsent data. */
final class SocketMemoryTest {
    private final List<String> events = new ArrayList<>();
    private long nanos;
    private final SocketMemory memory = new SocketMemory("test", 1000, () -> nanos);

    @Test
    void nobodyIsClosedBelowTheLimit() {
        write("worker", 999);
        nanos += Duration.ofDays(1).toNanos();

        memory.review();

        assertThat(events).isEmpty();
    }

    @Test
    void largestStalledConnectionMakesRoomForThoseThatWait() {
        write("worker", 100);
        var lateCompletion = write("stalled", 400);
        nanos += SocketMemory.STALL_MIN.toNanos() - 1;
        write("reading", 600);
        memory.whenAvailable(() -> events.add("resumed"));
        memory.review();
        assertThat(events).isEmpty();

        nanos++;
        memory.review();
        lateCompletion.run();

        assertThat(events).containsExactly("stalled", "resumed");
        assertThat(memory.bytes()).isEqualTo(700);
        assertThat(memory.closures()).isEqualTo(1);
    }

    @Test
    void connectionThatMakesProgressIsNotStalled() {
        var slow = memory.open(() -> "slow", () -> events.add("slow"));
        var first = slow.addWrite(100);
        var unused = slow.addWrite(2000);
        nanos += SocketMemory.STALL_MIN.toNanos();

        first.run();
        memory.review();

        assertThat(events).isEmpty();
    }

    @Test
    void burstClosesTheOldestAtOnceButNeverTheNewest() {
        write("first", 2000);
        write("second", 2000);
        assertThat(events).isEmpty();

        write("third", 1000);
        assertThat(events).containsExactly("first");

        write("huge", 9000);
        assertThat(events).containsExactly("first", "second", "third");
    }

    @Test
    void workerIsNotClosedForTheDataOfOthers() {
        write("worker", 10);
        nanos += SocketMemory.STALL_MIN.toNanos();

        write("newcomer", 1100);
        memory.review();
        assertThat(events).isEmpty();

        nanos += SocketMemory.STALL_MIN.toNanos();
        write("reading", 900);
        assertThat(events).containsExactly("newcomer");
    }

    @Test
    void connectionThatKeepsGrowingIsClosedInsteadOfTheOthers() {
        write("other", 10);
        var pipelining = memory.open(() -> "pipelining", () -> events.add("pipelining"));

        for (var i = 0; i < 100; i++) {
            var unused = pipelining.addWrite(100);
        }

        assertThat(events).containsExactly("pipelining");
        assertThat(memory.bytes()).isEqualTo(10);
    }

    private Runnable write(String client, long bytes) {
        return memory.open(() -> client, () -> events.add(client)).addWrite(bytes);
    }
}
