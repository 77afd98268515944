/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tracks the files that the next checkpoint must make durable, and the deleted files that may be removed from the disk
 * after it. This class is thread-safe.
 */
final class ChangedFiles {
    private Set<FileId> written = new LinkedHashSet<>();
    private Set<FileId> deleted = new LinkedHashSet<>();
    private boolean directory = true;
    private long deletedBytes;

    /** All changes since they were last taken. The tracker forgets them once they are taken. */
    record Change(Set<FileId> written, Set<FileId> deleted, boolean directory) {}

    synchronized void created(FileId file) {
        written.add(file);
        directory = true;
    }

    synchronized void written(FileId file) {
        written.add(file);
    }

    synchronized void deleted(FileId file, long bytes) {
        deletedBytes += bytes;
        written.remove(file);
        deleted.add(file);
    }

    synchronized long deletedBytes() {
        return deletedBytes;
    }

    synchronized Change take() {
        var taken = new Change(written, deleted, directory);
        written = new LinkedHashSet<>();
        deleted = new LinkedHashSet<>();
        directory = false;
        deletedBytes = 0;
        return taken;
    }

    /** Returns the changes of a checkpoint that did not complete, so that the next checkpoint includes them. */
    synchronized void restore(Change change) {
        written.addAll(change.written());
        written.removeAll(deleted);
        deleted.addAll(change.deleted());
        directory |= change.directory();
    }
}
