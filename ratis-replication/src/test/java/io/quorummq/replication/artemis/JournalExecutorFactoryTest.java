/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.journal.EncodingSupport;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.utils.actors.OrderedExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies which executor a journal uses for which task. Artemis decides this by the order in which it requests
 * executors, which may change in another version.
 */
final class JournalExecutorFactoryTest {
    private static final int FILE_BYTES = 100 * 1024;

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final ExecutorService engine = Executors.newCachedThreadPool();
    private JournalImpl journal;

    @BeforeEach
    void start(@TempDir File directory) throws Exception {
        var executors = new JournalExecutorFactory(() -> new OrderedExecutor(task -> engine.execute(() -> {
            threads.add(Thread.currentThread());
            task.run();
        })));
        journal = new JournalImpl(
                executors,
                FILE_BYTES,
                2,
                2,
                0,
                0,
                5,
                new NIOSequentialFileFactory(directory, 1),
                "data",
                "amq",
                1,
                0,
                null,
                0);
    }

    @AfterEach
    void stop() throws Exception {
        journal.stop();
        engine.shutdownNow();
    }

    @Test
    void appendRunsOnCallingThreadAndCompactionOnEngineExecutor() throws Exception {
        for (var start = 0; start < 2; start++) {
            journal.start();
            journal.loadInternalOnly();
            threads.clear();

            journal.appendAddRecord(start, (byte) 1, new ThreadRecordingRecord(), false);
            assertThat(threads).containsExactly(Thread.currentThread());

            threads.clear();
            journal.scheduleCompactAndBlock(10_000);
            assertThat(threads).isNotEmpty().doesNotContain(Thread.currentThread());
            journal.stop();
        }
    }

    /** A journal record that notes which thread encoded it. */
    private final class ThreadRecordingRecord implements EncodingSupport {
        @Override
        public int getEncodeSize() {
            return 1;
        }

        @Override
        public void encode(ActiveMQBuffer buffer) {
            threads.add(Thread.currentThread());
            buffer.writeByte((byte) 7);
        }

        @Override
        public void decode(ActiveMQBuffer buffer) {
            throw new UnsupportedOperationException();
        }
    }
}
