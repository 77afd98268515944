/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The metadata of selected files of an open store, from which a {@link StoreCopy} is updated. Each file is captured
 * atomically, but the files are consistent with each other only if none of them changed during the capture.
 */
public final class StoreImage {
    private final FileTable table;
    private final List<FileImage> files;
    private final int blockBytes;
    private final Consumer<DamageException> onDamage;

    StoreImage(FileTable table, List<FileImage> files, int blockBytes, Consumer<DamageException> onDamage) {
        this.table = table;
        this.files = files;
        this.blockBytes = blockBytes;
        this.onDamage = onDamage;
    }

    /** Returns the total length of the files. */
    public long bytes() {
        return files.stream().mapToLong(FileImage::length).sum();
    }

    /** Returns the files in id order. */
    List<FileImage> files() {
        return files;
    }

    int blockBytes() {
        return blockBytes;
    }

    /**
     * Reads the current, verified bytes of a block into the start of a block-sized buffer, and returns their number.
     * They may be newer than this image, and there are none if the file has been deleted.
     */
    int read(FileId file, int block, ByteBuffer into) {
        try {
            return table.ifLive(file).map(live -> live.readBlock(block, into)).orElse(0);
        } catch (DamageException e) {
            onDamage.accept(e);
            throw e;
        }
    }
}
