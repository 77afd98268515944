/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a reader does not take a deleted page for a damaged one, which would stop the engine. */
final class LatePageReaderTest {
    /** Performs the steps of the cleanup and of a reader itself, in the order in which they conflict. */
    @Test
    void readerThatArrivesDuringTheDeletionFindsNoMessages(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.paging(home)) {
            engine.create();
            var store = engine.gate().getPagingStore();
            store.disableCleanup();
            now(CompletableFuture.runAsync(() -> {}, store.getExecutor()));
            engine.send("consumed");
            engine.take("orders", 1);
            store.forceAnotherPage(true);

            var removed = store.depage();
            var messages = store.newPageObject(removed.getPageId()).getMessages();
            assertThat(messages.size()).isOne();
            var file = removed.getFile().cloneFile();
            file.delete();
            file.open(); // A reader that has just seen the file creates it again.
            file.close();

            assertThat(messages.iterator().hasNext()).isFalse();
        }
    }
}
