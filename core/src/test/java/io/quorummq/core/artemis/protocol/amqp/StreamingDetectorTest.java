/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamingDetectorTest {
    private static final Duration TICK = Duration.ofMillis(5);
    private final StreamingDetector streaming = new StreamingDetector(TICK, 0);

    @ParameterizedTest(name = "{0} frames a second with room for {1}: {2}")
    @CsvSource({"4000,200,true", "4000,0,false", "4000,63,false", "100,200,false", "40000,200,false", "40000,1000,true"
    })
    void pausesOnlyIfThatBatchesFramesWithoutStallingClient(int perSecond, int room, boolean pauses) {
        assertThat(pauseAfterASecond(perSecond, room)).isEqualTo(pauses ? TICK.toNanos() : 0);
    }

    @Test
    void clientThatStartsWaitingIsReadImmediately() {
        pauseAfterASecond(4000, 200);
        assertThat(streaming.pauseNanos(1_001_000_000)).isEqualTo(4_000_000);
        streaming.recordClientWaiting();
        streaming.recordFrame(200);
        assertThat(streaming.pauseNanos(1_001_000_000)).isZero();
    }

    private long pauseAfterASecond(int perSecond, int room) {
        var pause = 0L;
        for (var i = 1; i <= perSecond; i++) {
            streaming.recordFrame(room);
            pause = streaming.pauseNanos(i * 1_000_000_000L / perSecond);
        }
        return pause;
    }
}
