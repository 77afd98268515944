/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.thread.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the probe blocks wherever clients would, names that place, and continues when it is free again. */
final class EngineProbeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void probeWaitsForEachSharedLockAndExecutor(@TempDir Path home) throws Exception {
        var engine = TestEngine.inMemory(home);
        var running = engine.engine();
        try (engine;
                var client = engine.amqp()) {
            engine.create();
            client.createSession();
            var server = engine.server();
            var connection = (NettyConnection) server.getRemotingService()
                    .getConnections()
                    .iterator()
                    .next()
                    .getTransportConnection();

            assertBlocks(running, "the post office lock", holding(server.getPostOffice()));
            assertBlocks(running, "queue orders", holding(engine.gate()));
            assertBlocks(running, "queue orders", engine.gate().getExecutor()::execute);
            assertBlocks(running, "a network thread", connection.getChannel().eventLoop()::execute);
            assertBlocks(running, "the thread pool", hang -> {
                for (var thread = 0; thread < server.getConfiguration().getThreadPoolMaxSize(); thread++) {
                    server.getThreadPool().execute(hang);
                }
            });
            assertThat(running.hasStopped()).isFalse();
        }
        await().atMost(PATIENCE).until(running::hasStopped);
    }

    private static Consumer<Runnable> holding(Object monitor) {
        return hang -> Threads.start("holder", () -> {
            synchronized (monitor) {
                hang.run();
            }
        });
    }

    private static void assertBlocks(EmbeddedArtemis engine, String place, Consumer<Runnable> blocker)
            throws Exception {
        var blocking = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        List<String> steps = new CopyOnWriteArrayList<>();
        var probe = new FutureTask<>(() -> {
            engine.probe(steps::add);
            return true;
        });
        try {
            blocker.accept(() -> {
                blocking.complete(null);
                released.join();
            });
            blocking.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            Threads.start("probe", probe);

            await(place)
                    .atMost(PATIENCE)
                    .during(Duration.ofMillis(300))
                    .until(() -> !probe.isDone()
                            && !steps.isEmpty()
                            && steps.get(steps.size() - 1).startsWith(place));
        } finally {
            released.complete(null);
        }
        assertThat(probe).succeedsWithin(PATIENCE);
    }
}
