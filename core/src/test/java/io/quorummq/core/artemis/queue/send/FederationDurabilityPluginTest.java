/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("removal") // Artemis has deprecated core federation.
final class FederationDurabilityPluginTest {
    @Test
    @SuppressWarnings("NullAway") // The plugin does not use the consumer.
    void threadThatHasEndedAfterAFailedMessageIsForgotten(@TempDir Path home) throws InterruptedException {
        try (var engine = TestEngine.inMemory(home)) {
            var plugin = new FederationDurabilityPlugin(engine.server());
            var message = new CoreMessage();
            var ended = runToEnd(() -> plugin.beforeFederatedQueueConsumerMessageHandled(null, message));

            await().until(() -> {
                plugin.beforeFederatedQueueConsumerMessageHandled(null, message);
                plugin.afterFederatedQueueConsumerMessageHandled(null, message);
                System.gc();
                return ended.refersTo(null);
            });
        }
    }

    private static WeakReference<Thread> runToEnd(Runnable task) throws InterruptedException {
        var thread = new Thread(task, "federation");
        thread.start();
        thread.join();
        return new WeakReference<>(thread);
    }
}
