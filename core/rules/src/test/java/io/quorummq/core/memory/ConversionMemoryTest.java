/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class ConversionMemoryTest {
    private final ConversionMemory memory = new ConversionMemory(100, Duration.ofDays(1));

    @Test
    void memoryOfTheProcessRunsAComputation() {
        assertThat(ConversionMemory.ofThisProcess().compute(1, () -> "result")).isEqualTo("result");
    }

    @Test
    void conversionsTakeTurnsBesideSlowClientsUpToTwiceTheMemory() {
        memory.reserve(100).keepUnsent(120);

        var first = memory.reserve(80);
        var second = memory.reserve(80);
        assertThat(List.of(first.isHeld(), second.isHeld(), memory.isBlockedByClients()))
                .containsExactly(true, false, false);

        first.keepUnsent(1);
        assertThat(memory.isBlockedByClients()).isTrue();
    }

    @Test
    void slowClientsBlockOthersOnlyWithMoreThanHalfOfTheMemory() {
        var slow = memory.reserve(90);
        var huge = memory.reserve(500);
        var next = memory.reserve(500);

        slow.keepUnsent(50);
        assertThat(List.of(huge.isHeld(), next.isHeld(), memory.isBlockedByClients()))
                .containsExactly(true, false, false);

        huge.keepUnsent(1);
        assertThat(List.of(next.isHeld(), memory.isBlockedByClients())).containsExactly(false, true);

        slow.close();
        assertThat(next.isHeld()).isTrue();
    }

    @Test
    void reservationAboveTheLimitRunsAloneAndIsNotOvertaken() {
        var first = memory.reserve(10);
        var huge = memory.reserve(500);
        var small = memory.reserve(10);
        assertThat(List.of(first.isHeld(), huge.isHeld(), small.isHeld())).containsExactly(true, false, false);

        first.close();
        assertThat(List.of(huge.isHeld(), small.isHeld())).containsExactly(true, false);

        huge.close();
        assertThat(small.isHeld()).isTrue();
    }

    @Test
    void closingFreesOnlyWhatIsHeld() {
        memory.reserve(60);
        var held = memory.reserve(40);
        memory.reserve(50).close();

        held.close();
        held.close();

        assertThat(memory.reserve(40).isHeld()).isTrue();
        assertThat(memory.reserve(1).isHeld()).isFalse();
    }

    @Test
    void onlyALargeComputationEvictsUnreadResults() {
        var impatient = new ConversionMemory(100, Duration.ZERO);
        var unread = impatient.reserve(200);
        unread.begin(unread::close);
        unread.keepUnsent(200);

        assertThat(impatient.compute(50, unread::isHeld)).isTrue();
        assertThat(impatient.compute(51, unread::isHeld)).isFalse();
    }

    @Test
    void largeComputationsAndConversionsWaitForEachOther() throws Exception {
        var conversion = memory.reserve(100);
        var converter = new Thread(() -> conversion.begin(() -> {}));
        memory.compute(200, () -> {
            converter.start();
            return await().until(converter::getState, Thread.State.TIMED_WAITING::equals);
        });
        converter.join();

        var computation = new FutureTask<>(() -> memory.compute(200, conversion::isHeld));
        var computer = new Thread(computation);
        computer.start();
        await().until(computer::getState, Thread.State.TIMED_WAITING::equals);
        conversion.close();

        assertThat(computation.get()).isFalse();
    }

    @Test
    void computationWaitsForAnotherButNotForAReservation() throws Exception {
        memory.reserve(100);
        var second = new FutureTask<>(() -> memory.compute(10, () -> "done"));
        var thread = new Thread(second);

        memory.compute(10, () -> {
            thread.start();
            return await().until(thread::getState, Thread.State.TIMED_WAITING::equals);
        });

        assertThat(second.get()).isEqualTo("done");
    }
}
