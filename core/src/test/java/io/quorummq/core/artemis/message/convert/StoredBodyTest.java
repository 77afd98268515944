/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredBodyTest {
    /** The subscriptions of a topic share one message, and each delivers on its own thread. */
    @Test
    void concurrentReadersEachGetTheWholeBody(@TempDir Path directory) throws Exception {
        var body = new byte[150_000];
        Arrays.fill(body, (byte) 7);
        Files.write(directory.resolve("7.msg"), body);
        var file = new NIOSequentialFileFactory(directory.toFile(), 1).createSequentialFile("7.msg");
        var stored = new LargeServerMessageImpl(Message.BYTES_TYPE, 7, new NullStorageManager(), file);

        IntStream.range(0, 500).parallel().forEach(reader -> {
            var copy = ByteBufUtil.getBytes(
                    CoreMessageCopier.of(stored).getReadOnlyBodyBuffer().byteBuf());
            assertThat(Arrays.mismatch(copy, body)).isEqualTo(-1);
            assertThat(StoredBody.length(stored)).isEqualTo(body.length);
        });
    }
}
