/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;

/** Tests that Ratis' shaded protobuf library lends the array behind an entry instead of copying it. */
final class EntryBytesTest {
    private final byte[] array = new byte[1000];

    @Test
    void exposesArrayOfEntryWithoutCopying() throws IOException {
        var bytes = EntryBytes.of(UnsafeByteOperations.unsafeWrap(array, 100, 300));

        assertThat(bytes.array()).isSameAs(array);
        assertThat(bytes.arrayOffset() + bytes.position()).isEqualTo(100);
        assertThat(bytes.remaining()).isEqualTo(300);
    }

    @Test
    void returnsAllBytesOfEntryThatHasSeveralParts() throws IOException {
        array[999] = 1;
        var entry =
                UnsafeByteOperations.unsafeWrap(array, 0, 500).concat(UnsafeByteOperations.unsafeWrap(array, 500, 500));

        assertThat(EntryBytes.of(entry)).isEqualTo(ByteBuffer.wrap(array));
    }
}
