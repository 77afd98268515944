/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.activemq.artemis.core.io.SequentialFile;

/**
 * Erases transaction IDs in an Artemis page file. Each message in the file consists of an opening brace, the length,
 * the transaction ID, the remaining data and a closing brace. Artemis discards the transaction record of a consumed
 * message, so the message can be read again only if it has no transaction ID.
 */
record PageTransactionEraser(SequentialFile file) {
    private static final int HEAD = PageRecordReader.TRANSACTION_ID_OFFSET;
    private static final int TAIL = Byte.BYTES;
    private static final long NO_TRANSACTION = -1;

    /**
     * The maximum size of one write. A larger write may be stored in parts, and a crash between the parts could tear an
     * ID.
     */
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /**
     * The largest gap between two IDs that one write spans. Beyond this, a separate write costs less than replicating
     * the unchanged bytes.
     */
    private static final int GAP_BYTES_MAX = 2 << 10;

    /**
     * Durably marks the messages with the given numbers as sent without a transaction. Reads the whole file first,
     * because every read after a write would wait for that write to commit.
     */
    void eraseTransactionIds(BitSet numbers) throws Exception {
        file.open();
        try {
            var page = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(page);
            var offsets = offsetsOfIds(page, numbers);
            offsets.forEach(offset -> page.putLong(offset, NO_TRANSACTION));
            while (!offsets.isEmpty()) {
                var first = offsets.first();
                var together = offsets.headSet(lastToWriteWith(offsets) + 1);
                file.position(first);
                file.writeDirect(page.slice(first, together.last() + Long.BYTES - first), false);
                together.clear();
            }
            file.sync();
        } finally {
            file.close();
        }
    }

    /**
     * Returns the offset of the last ID that is close enough to the first one, and to those in between, to be rewritten
     * in the same write.
     */
    private static int lastToWriteWith(SortedSet<Integer> offsets) {
        var last = offsets.first();
        for (var offset : offsets.headSet(last + WRITE_BYTES_MAX)) {
            if (offset - last > GAP_BYTES_MAX) {
                break;
            }
            last = offset;
        }
        return last;
    }

    private SortedSet<Integer> offsetsOfIds(ByteBuffer page, BitSet numbers) {
        var offsets = new TreeSet<Integer>();
        var start = 0;
        for (var number = 0; number < numbers.length(); number++) {
            if (start + HEAD > page.limit()) {
                throw new IllegalStateException("page file " + file.getFileName() + " ends before message " + number
                        + ", so its transaction ID cannot be erased");
            }
            if (numbers.get(number)) {
                offsets.add(start + HEAD);
            }
            start += HEAD + page.getInt(start + Byte.BYTES) + TAIL;
        }
        return offsets;
    }
}
