/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.artemis.EngineWithHeldLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a page that is deleted while it is being read. A queue that is being deleted has two readers, and the pages
 * that one has consumed are cleaned up while the other still reads them.
 */
final class DeletedPageTest {
    private static final long PAGE = 99;

    @Test
    void pageDeletedDuringReadIsEmptyAndDoesNotEndLeadership(@TempDir Path directory) throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            var log = held.log();
            send(held.fixture());
            var store = held.engine().server().getPagingManager().getPageStore(SimpleString.of(EngineFixture.PAGED));
            var records = recordsOf(store);
            log.hold();
            var file = store.newPageObject(PAGE).getFile();
            file.open();
            for (var copies = 0; copies < 10; copies++) {
                file.writeDirect(records.duplicate(), false);
            }
            var read = new FutureTask<>(() -> store.usePage(PAGE));
            var reader = new Thread(read);
            reader.start();
            await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);

            file.delete();
            log.release();

            assertThat(read.get(60, TimeUnit.SECONDS).getMessages().size()).isZero();
            assertThat(held.files().isFenced()).isFalse();
        }
    }

    private static void send(EngineFixture fixture) throws Exception {
        try (var connection = fixture.core();
                var session = connection.createSession()) {
            var producer = session.createProducer(session.createQueue(EngineFixture.PAGED));
            for (var i = 0; i < 3; i++) {
                producer.send(session.createTextMessage("x".repeat(10_000)));
            }
        }
    }

    private static ByteBuffer recordsOf(PagingStore store) throws Exception {
        var file = store.newPageObject(store.getCurrentWritingPage()).getFile();
        file.open();
        var records = ByteBuffer.allocate((int) file.size());
        file.read(records);
        file.close();
        assertThat(records.remaining()).isGreaterThan(10_000);
        return records;
    }
}
