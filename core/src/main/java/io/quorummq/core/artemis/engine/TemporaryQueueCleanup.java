/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.server.ActivateCallback;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;

/**
 * Ends the deletion of temporary queues before the store closes. Artemis deletes them in the background, and would log an
 * error for each one that is too late. Those queues disappear with the engine, as they do in a crash.
 */
record TemporaryQueueCleanup(ActiveMQServer server) implements ActivateCallback {
    private static final int WAIT_SECONDS_MAX = 1;

    @Override
    public void deActivate() {
        if (server.getTransientQueueExecutor() instanceof ArtemisExecutor deletions) {
            // From another thread, the shutdown would not wait for the last deletion.
            CompletableFuture.runAsync(deletions::shutdownNow, deletions)
                    .completeOnTimeout(null, WAIT_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
            deletions.shutdownNow();
        }
    }
}
