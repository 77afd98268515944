/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery from a crash that left an incomplete record at the end of the last page. */
final class IncompletePageTest {
    @Test
    void messagesBeforeAndAfterAnIncompleteRecordAreDelivered(@TempDir Path home) throws Exception {
        Path page;
        try (var engine = TestEngine.paging(home)) {
            engine.create();
            engine.send("one", "two");
            page = engine.gate()
                    .getPagingStore()
                    .getCurrentPage()
                    .getFile()
                    .getJavaFile()
                    .toPath();
        }
        Files.write(page, new byte[] {'{', 0, 0, 1, 0, 7, 7}, StandardOpenOption.APPEND);

        try (var engine = TestEngine.paging(home)) {
            engine.send("three");
            engine.restart();

            assertThat(engine.take("orders", 3)).containsExactly("one", "two", "three");
        }
    }
}
