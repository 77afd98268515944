/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;

/**
 * One change to the replicated files. Operations identify a file by its id, and only create and rename refer to names.
 * Each operation validates before it changes anything, so a rejected one has no effect. An operation on a file that is
 * already deleted does nothing.
 */
public sealed interface FileOperation {
    /** Returns the id of the file that is changed. */
    FileId file();

    /** Applies the operation to the files of this replica. */
    void applyTo(FileTable table);

    /** Appends the operation to an entry. */
    void encodeTo(EntryBuilder entry);

    /** Creates a new, empty file. Its id must be the table's next id, and its name must be unused. */
    record Create(FileId file, FileName name) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.create(file, name);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.create(file, name);
        }
    }

    /**
     * Writes bytes at an offset. A gap between the end of the file and the offset is filled with zeros. The buffer's
     * position is never moved.
     */
    record Write(FileId file, long offset, ByteBuffer bytes) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.write(file, offset, bytes);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.write(file, offset, bytes);
        }
    }

    /** Truncates the file to zero length, then extends it with zeros. */
    record Fill(FileId file, long length) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.fill(file, length);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.fill(file, length);
        }
    }

    /** Truncates the file to a length, or extends it to that length with zeros. */
    record Truncate(FileId file, long length) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.truncate(file, length);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.truncate(file, length);
        }
    }

    /** Renames a file. Another file that has the new name is deleted. */
    record Rename(FileId file, FileName name) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.rename(file, name);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.rename(file, name);
        }
    }

    /**
     * Deletes a file. Its name is available immediately, and its data is removed from the disk after the next
     * checkpoint.
     */
    record Delete(FileId file) implements FileOperation {
        @Override
        public void applyTo(FileTable table) {
            table.delete(file);
        }

        @Override
        public void encodeTo(EntryBuilder entry) {
            entry.delete(file);
        }
    }
}
