/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.BrokerClosedException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a pending receive completes when the engine closes or its queue is deleted. */
class PendingReceiveTest {
    @TempDir
    Path home;

    @Test
    void pendingReceiveFailsWhenEngineCloses() {
        var engine = TestEngine.inMemory(home);
        engine.create();
        var waiting = engine.broker().receive(engine.orders(), 1, Duration.ofSeconds(30));

        engine.close();

        assertThatThrownBy(() -> now(waiting)).hasCauseInstanceOf(BrokerClosedException.class);
    }

    @Test
    void pendingReceiveReturnsEmptyWhenQueueIsDeleted() {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            var waiting = engine.broker().receive(engine.orders(), 1, Duration.ofSeconds(30));

            now(engine.broker().delete(engine.orders()));

            assertThat(now(waiting)).isEmpty();
        }
    }
}
