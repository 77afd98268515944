/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PageSummaryTest {
    private static final long PAGE_BYTES = 4096;

    @Test
    void readsTheDocumentedLayout() {
        var summary = PageSummary.decode(stored(1), PAGE_BYTES).orElseThrow();

        assertThat(summary.messages()).isEqualTo(3);
        assertThat(summary.transactions()).containsExactly(17L);
        assertThat(summary.queues()).containsOnlyKeys(42L).hasEntrySatisfying(42L, total -> {
            assertThat(total.messages()).isEqualTo(3);
            assertThat(total.bytes()).isEqualTo(300);
        });
        assertThat(summary.encode(PAGE_BYTES, true)).isEqualTo(stored(1));
        assertThat(summary.mayHaveAny(Set.of(5L))).as("without hashes").isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 0, 2, 7, Integer.MAX_VALUE})
    void rejectsTransactionCountThatDoesNotFitTheLength(int transactions) {
        assertThat(PageSummary.decode(stored(transactions), PAGE_BYTES)).isEmpty();
    }

    @Test
    void rejectsEveryTruncationAndEveryChangedByte() {
        for (var position = 0; position < stored(1).limit(); position++) {
            var changed = stored(1);
            changed.put(position, (byte) ~changed.get(position));

            assertThat(PageSummary.decode(changed, PAGE_BYTES)).isEmpty();
            assertThat(PageSummary.decode(stored(1).limit(position), PAGE_BYTES))
                    .isEmpty();
        }
    }

    @Test
    void rejectsSummaryOfPageWithAnotherLength() {
        assertThat(PageSummary.decode(stored(1), PAGE_BYTES + 1)).isEmpty();
    }

    /** Returns a summary with one transaction, one queue and a valid checksum, whichever count it declares. */
    private static ByteBuffer stored(int declaredTransactions) {
        var buffer = ByteBuffer.allocate(64);
        buffer.put((byte) 2).putLong(PAGE_BYTES).putInt(3).putInt(declaredTransactions);
        buffer.putLong(17).putLong(42).putLong(3).putLong(300);
        var crc = new CRC32C();
        crc.update(buffer.array(), 0, buffer.position());
        return buffer.putInt((int) crc.getValue()).flip();
    }
}
