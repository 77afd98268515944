/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies all files against the checksums in the file table, a limited amount per call, and starts over after each
 * round. Only one thread at a time may use an instance.
 */
public final class Scrub {
    private final FileTable table;
    private final ByteBuffer buffer;
    private List<FileId> round = List.of();
    private int file;
    private int block;

    Scrub(FileTable table, int blockBytes) {
        this.table = table;
        buffer = ByteBuffer.allocate(blockBytes);
    }

    /** The result of one call. After the last block of the last file, the next call starts a new round. */
    public record Report(long bytesRead, boolean roundFinished, List<DamageException> damage) {
        public Report {
            damage = List.copyOf(damage);
        }
    }

    /** Reads at least one block, and stops once the given number of bytes has been read. */
    public Report run(long bytesMax) {
        var damage = new ArrayList<DamageException>();
        long read = 0;
        if (file == 0 && block == 0) {
            round = table.ids();
        }
        for (; file < round.size(); file++, block = 0) {
            var stored = table.ifLive(round.get(file));
            for (; stored.isPresent() && block < stored.get().blocks(); block++) {
                if (read >= bytesMax && read > 0) {
                    return new Report(read, false, damage);
                }
                try {
                    read += stored.get().readBlock(block, buffer);
                } catch (DamageException e) {
                    damage.add(e);
                    read += buffer.capacity();
                }
            }
        }
        file = 0;
        block = 0;
        return new Report(read, true, damage);
    }
}
