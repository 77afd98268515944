/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node whose wall clock is an hour ahead of the cluster clock does not deliver delayed messages early. */
final class WallClockSkewTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void delaySurvivesRestartWhenWallClockIsAhead(@TempDir Path home) throws Exception {
        var behind = Clock.offset(Clock.systemUTC(), HOUR.negated());
        try (var engine = TestEngine.withClock(behind, home)) {
            engine.create("delayed", QueueAttributes.DEFAULT);
            // This message waits in memory and is therefore stored in the journal.
            engine.sendTo("delayed", "by CMQ", Duration.ofSeconds(100));

            engine.restart();

            assertThat(engine.counts("delayed").delayed()).isEqualTo(1);
            assertThat(engine.receiveFrom("delayed", 1, Duration.ZERO)).isEmpty();
            try (var connection = engine.core();
                    var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                    var consumer = session.createConsumer(session.createQueue("delayed"))) {
                assertThat(consumer.receive(500)).isNull();
            }
        }
    }
}
