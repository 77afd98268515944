/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the switch to ordered groups while another operation works on the pages of the queue. */
final class GroupOrderSwitchTest {
    @Test
    void longOperationOnThePagesDoesNotStallProducers(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.paging(home)) {
            engine.create();
            engine.send("first");
            var queue = engine.gate();

            DepageLock.runWithLock(queue, () -> {
                synchronized (queue) {
                    queue.receiver().groupOrder().begin();
                }
                TestEngine.awaitExecutor(queue);
                TestEngine.now(CompletableFuture.runAsync(() -> engine.send("second")));
            });

            await().until(queue.groups()::isOn);
            assertThat(engine.take("orders", 2)).containsExactly("first", "second");
        }
    }
}
