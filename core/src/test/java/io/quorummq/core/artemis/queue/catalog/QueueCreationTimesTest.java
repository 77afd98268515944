/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueCreationTimesTest {
    @TempDir
    Path home;

    @Test
    void creationTimeOfJmsQueueSurvivesRestart() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            try (var connection = engine.core();
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue("jobs"))) {
                producer.send(session.createTextMessage("first"));
            }
            var created = engine.find("jobs").created();

            engine.restart();

            assertThat(engine.find("jobs").created()).isEqualTo(created);
        }
    }
}
