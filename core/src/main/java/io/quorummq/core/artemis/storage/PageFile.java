/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.paging.PageRecordReader;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.activemq.artemis.core.io.SequentialFile;

/**
 * The file of a page, in Artemis' format: for each message a brace, the length, the id of its transaction, the rest, and a brace. The
 * transaction of a consumed message is forgotten; to be read once more, it has to have none.
 */
final class PageFile {
    private static final int HEAD = PageRecordReader.TRANSACTION_ID_OFFSET;
    private static final int TAIL = Byte.BYTES;
    private static final long NO_TRANSACTION = -1;

    /** A longer one may be stored in parts, and a crash between them could tear an id. */
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /** Beyond this, a write of its own costs less than replicating the unchanged bytes between two ids. */
    private static final int GAP_BYTES_MAX = 2 << 10;

    private final SequentialFile file;

    PageFile(SequentialFile file) {
        this.file = file;
    }

    /** Lets the messages with these numbers be of no transaction, durably. Reads first: each read after a write would wait for its commit. */
    void settle(BitSet numbers) throws Exception {
        file.open();
        try {
            var page = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(page);
            var places = placesOfIds(page, numbers);
            places.forEach(place -> page.putLong(place, NO_TRANSACTION));
            while (!places.isEmpty()) {
                var first = places.first();
                var together = places.headSet(lastToWriteWith(places) + 1);
                file.position(first);
                file.writeDirect(page.slice(first, together.last() + Long.BYTES - first), false);
                together.clear();
            }
            file.sync();
        } finally {
            file.close();
        }
    }

    /** The last id that is close enough to the first one, and to those between, to be rewritten together with them. */
    private static int lastToWriteWith(SortedSet<Integer> places) {
        var last = places.first();
        for (var place : places.headSet(last + WRITE_BYTES_MAX)) {
            if (place - last > GAP_BYTES_MAX) {
                break;
            }
            last = place;
        }
        return last;
    }

    private SortedSet<Integer> placesOfIds(ByteBuffer page, BitSet numbers) {
        var places = new TreeSet<Integer>();
        var start = 0;
        for (var number = 0; number < numbers.length(); number++) {
            if (start + HEAD > page.limit()) {
                throw new IllegalStateException(file.getFileName() + " ends before message " + number);
            }
            if (numbers.get(number)) {
                places.add(start + HEAD);
            }
            start += HEAD + page.getInt(start + Byte.BYTES) + TAIL;
        }
        return places;
    }
}
