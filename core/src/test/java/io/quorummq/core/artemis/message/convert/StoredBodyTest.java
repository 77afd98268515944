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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoredBodyTest {
    /** The subscriptions of a topic share one message, and each delivers on its own thread. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void concurrentReadersEachGetTheWholeBody(boolean hasFalseMark, @TempDir Path directory) throws Exception {
        var body = new byte[150_000];
        Arrays.fill(body, (byte) 7);
        Files.write(directory.resolve("7.msg"), body);
        var file = new NIOSequentialFileFactory(directory.toFile(), 1).createSequentialFile("7.msg");
        var stored = new LargeServerMessageImpl(Message.BYTES_TYPE, 7, new NullStorageManager(), file);
        stored.putBooleanProperty(Message.HDR_LARGE_COMPRESSED, hasFalseMark);
        stored.putLongProperty(Message.HDR_LARGE_BODY_SIZE, body.length);

        IntStream.range(0, 500).parallel().forEach(reader -> {
            var copy = ByteBufUtil.getBytes(
                    CoreMessageCopier.of(stored).getReadOnlyBodyBuffer().byteBuf());
            assertThat(Arrays.mismatch(copy, body)).isEqualTo(-1);
            assertThat(StoredBody.read(stored).readableBytes()).isEqualTo(body.length);
            assertThat(CoreMessageCopier.inflated(stored).getDataBuffer().readableBytes())
                    .isEqualTo(body.length);
            assertThat(StoredBody.length(stored)).isEqualTo(body.length);
        });
    }
}
