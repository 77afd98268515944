/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the existing replicated files by name and by id. Only the thread that applies Raft log entries modifies the
 * table, and any thread may read it.
 */
public final class FileTable {
    private final DeferredWrites data;
    private final BlockChecksums blockSums;
    private final ChangedFiles changed;
    private final Writeback writeback;
    private final Map<FileId, StoredFile> files = new ConcurrentHashMap<>();
    private final NavigableMap<FileName, StoredFile> names = new ConcurrentSkipListMap<>();
    private volatile FileId nextId;
    private boolean redo = true;

    FileTable(
            FileId nextId,
            List<FileImage> images,
            DeferredWrites data,
            BlockChecksums blockSums,
            ChangedFiles changed,
            Writeback writeback) {
        this.nextId = nextId;
        this.data = data;
        this.blockSums = blockSums;
        this.changed = changed;
        this.writeback = writeback;
        images.forEach(image -> put(new StoredFile(image, data, blockSums)));
    }

    /** Returns the id that the next created file must have. */
    public FileId nextId() {
        return nextId;
    }

    /** Returns the id of the file with the given name, if it exists. */
    public Optional<FileId> find(FileName name) {
        return Optional.ofNullable(names.get(name)).map(StoredFile::id);
    }

    /** Returns the file's length as of the last applied entry. */
    public long length(FileId file) {
        return live(file).length();
    }

    /** Returns the offset at and after which nothing was written, so that the file contains only zeros. */
    public long zeroFrom(FileId file) {
        return live(file).zeroFrom();
    }

    /** Returns a sorted snapshot of all names with their ids. */
    public Map<FileName, FileId> names() {
        var view = new TreeMap<FileName, FileId>();
        names.forEach((name, file) -> view.put(name, file.id()));
        return view;
    }

    /** Returns the lengths of the files whose names begin with the prefix. */
    public LongStream lengths(String prefix) {
        return names.subMap(new FileName(prefix), new FileName(prefix + Character.MAX_VALUE)).values().stream()
                .mapToLong(StoredFile::length);
    }

    StoredFile live(FileId file) {
        var found = files.get(file);
        if (found == null) {
            throw new IllegalArgumentException("no file has the id " + file);
        }
        return found;
    }

    Optional<StoredFile> ifLive(FileId file) {
        return Optional.ofNullable(files.get(file));
    }

    boolean has(FileId file) {
        return files.containsKey(file);
    }

    void create(FileId file, FileName name) {
        if (!file.equals(nextId)) {
            throw new InvalidFileOperationException(
                    "cannot create " + name + " with id " + file + ": the next id is " + nextId);
        }
        if (names.containsKey(name)) {
            throw new InvalidFileOperationException(
                    "cannot create " + name + ": file " + names.get(name).id() + " already has that name");
        }
        data.create(file);
        changed.created(file);
        put(new StoredFile(new FileImage(file, name, 0, 0, new int[0]), data, blockSums));
        nextId = file.next();
    }

    void write(FileId file, long offset, ByteBuffer bytes) {
        var target = target(file, offset, offset + bytes.remaining());
        if (target != null && bytes.hasRemaining()) {
            changed.written(file);
            writeback.written(file, bytes.remaining());
            target.write(offset, bytes, redo);
        }
    }

    void fill(FileId file, long length) {
        var target = target(file, length, length);
        if (target != null) {
            changed.written(file);
            target.fill(length);
        }
    }

    void truncate(FileId file, long length) {
        var target = target(file, length, length);
        if (target != null) {
            changed.written(file);
            target.truncate(length, redo);
        }
    }

    void rename(FileId file, FileName name) {
        var target = target(file, 0, 0);
        if (target == null || target.name().equals(name)) {
            return;
        }
        var replaced = names.get(name);
        names.put(name, target);
        names.remove(target.name());
        target.rename(name);
        if (replaced != null) {
            removeFile(replaced);
        }
    }

    void delete(FileId file) {
        var target = target(file, 0, 0);
        if (target != null) {
            names.remove(target.name());
            removeFile(target);
        }
    }

    /** Marks the end of the replay. From now on, the table describes what is on disk. */
    void redoPassed() {
        files.values().forEach(StoredFile::redoPassed);
        redo = false;
    }

    /** Returns images of all files in id order. A file's metadata is copied only if it changed since the last call. */
    List<FileImage> images() {
        var images = new ArrayList<FileImage>(files.size());
        files.values().forEach(file -> images.add(file.image()));
        images.sort((a, b) -> a.id().compareTo(b.id()));
        return images;
    }

    /** Returns the ids of the live files in ascending order. */
    List<FileId> ids() {
        return files.keySet().stream().sorted().toList();
    }

    private void put(StoredFile file) {
        files.put(file.id(), file);
        names.put(file.name(), file);
    }

    private void removeFile(StoredFile file) {
        file.delete();
        files.remove(file.id());
        data.deleted(file.id());
        changed.deleted(file.id(), file.zeroFrom());
        writeback.deleted(file.id());
    }

    private @Nullable StoredFile target(FileId file, long from, long to) {
        if (file.compareTo(nextId) >= 0) {
            throw new InvalidFileOperationException("file " + file + " was never created, the next id is " + nextId);
        }
        if (from < 0 || to < from || to > StoredFile.LENGTH_MAX) {
            throw new InvalidFileOperationException("invalid byte range " + from + " to " + to + " in file " + file
                    + ": must be within 0 to " + StoredFile.LENGTH_MAX);
        }
        return files.get(file);
    }
}
