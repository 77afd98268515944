/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LogWriterLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a new queue receives messages only once its binding is durable, because they would be lost if the queue
 * were missing after a crash.
 */
final class NewBindingDurabilityTest {
    private static final SimpleString ADDRESS = SimpleString.of("before");

    @TempDir
    Path directory;

    @Test
    void noMessageIsRoutedToQueueBeforeItsBindingIsDurable() throws Exception {
        var limits = new LogWriterLimits(
                256 << 10, 1 << 20, 4, 64L << 20, TimeUnit.SECONDS.toNanos(10), TimeUnit.SECONDS.toNanos(60));
        try (var log = new HeldLog(directory.resolve("files"), limits);
                var engine = new EngineFixture(directory).engine(log.files())) {
            engine.start();
            var server = engine.server();
            server.createQueue(QueueConfiguration.of(ADDRESS));

            log.hold();
            var created = CompletableFuture.runAsync(() -> {
                try {
                    server.createQueue(QueueConfiguration.of("new").setAddress(ADDRESS));
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            log.awaitHolding();

            await().during(Duration.ofMillis(500)).until(() -> queues(server) == 1);
            log.release();
            created.get(10, TimeUnit.SECONDS);
            assertThat(queues(server)).isEqualTo(2);
        }
    }

    private static int queues(EngineServer server) throws Exception {
        return server.getPostOffice()
                .lookupBindingsForAddress(ADDRESS)
                .getBindings()
                .size();
    }
}
