/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;

/**
 * The leader's view of the replicated files during one term, in which it is their only writer. Names, ids and lengths
 * include operations that are still in flight, so only reading bytes has to wait for a commit. This class is
 * thread-safe. Create exactly one instance per leadership, because each instance predicts the ids of the files that it
 * creates.
 *
 * <p>Names are changed under one shared lock, and a file's bytes under that file's own lock. An operation is appended
 * to the log under the same lock under which the view changes, so both have the same order. If the log has no capacity
 * for an operation in time, the leadership ends, because skipping the operation would leave a hole.
 */
public final class LeaderFiles {
    /** The suffix of a temporary file that is about to replace another file. */
    private static final String REPLACEMENT = ".new";

    private static final FileName CONFIRMATION = new FileName("cluster/confirmation" + REPLACEMENT);

    private final LeaderLog log;
    private final Store store;
    private final NavigableMap<String, LeaderFile> names = new ConcurrentSkipListMap<>();
    private final ShardDependencies dependencies = new ShardDependencies(this);
    private FileId nextId;

    /** The sequence number of the entry of a recent operation. Concurrent writers may leave that of an earlier one. */
    private volatile long lastEntry;

    /** Creates the view at the start of a leadership, once all entries of earlier terms have been applied. */
    public LeaderFiles(Leadership leadership, Store store) {
        this(leadership.log(), store);
    }

    public LeaderFiles(LeaderLog log, Store store) {
        this.log = log;
        this.store = store;
        var table = store.table();
        nextId = table.nextId();
        table.names().forEach((name, id) -> names.put(name.value(), new LeaderFile(this, id, name, table.length(id))));
    }

    /** Returns the file with the given name, if it exists. */
    public Optional<LeaderFile> find(FileName name) {
        return Optional.ofNullable(names.get(name.value()));
    }

    /** Returns all file names with the given prefix, in sorted order. */
    public List<FileName> list(String prefix) {
        return names.subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream()
                .map(FileName::new)
                .toList();
    }

    /** Creates a new, empty file. */
    public LeaderFile create(FileName name) throws IOException {
        synchronized (names) {
            if (names.containsKey(name.value())) {
                throw new FileAlreadyExistsException(name.value());
            }
            var file = new LeaderFile(this, nextId, name, 0);
            append(new FileOperation.Create(file.id(), name), LeaderFile.UNHEARD);
            names.put(name.value(), file);
            nextId = nextId.next();
            return file;
        }
    }

    /** Returns the file with the given name, creating it if it does not exist. */
    public LeaderFile findOrCreate(FileName name) throws IOException {
        synchronized (names) {
            var known = names.get(name.value());
            return known == null ? create(name) : known;
        }
    }

    void rename(LeaderFile file, FileName name, LogCallback callback) throws IOException {
        synchronized (names) {
            file.requireLive();
            append(new FileOperation.Rename(file.id(), name), callback);
            names.remove(file.name().value(), file);
            var replaced = names.put(name.value(), file);
            file.renamed(name);
            if (replaced != null && replaced != file) {
                replaced.deleted();
            }
        }
    }

    void delete(LeaderFile file) throws IOException {
        synchronized (names) {
            if (names.get(file.name().value()) == file) {
                append(new FileOperation.Delete(file.id()), LeaderFile.UNHEARD);
                names.remove(file.name().value());
                file.deleted();
            }
        }
    }

    /**
     * Replaces a small file atomically, so that it has either the old or the new contents.
     *
     * @return a future that completes when the new contents are committed
     */
    public CompletableFuture<Void> replace(FileName name, ByteBuffer bytes) throws IOException {
        var replaced = new CompletableFuture<Void>();
        synchronized (names) {
            var replacement = new FileName(name.value() + REPLACEMENT);
            var leftOver = names.get(replacement.value());
            if (leftOver != null) {
                delete(leftOver);
            }
            var file = create(replacement);
            file.write(0, bytes, LeaderFile.UNHEARD);
            rename(file, name, new LogCallback() {
                @Override
                public void committed() {
                    replaced.complete(null);
                }

                @Override
                public void failed(FencedException reason) {
                    replaced.completeExceptionally(reason);
                }
            });
        }
        return replaced;
    }

    /** Reads a small file completely, waiting for writes that are in flight. */
    public Optional<ByteBuffer> readAll(FileName name) throws IOException {
        var file = find(name);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        var bytes = ByteBuffer.allocate(Math.toIntExact(file.get().length()));
        file.get().read(0, bytes);
        return Optional.of(bytes.flip());
    }

    /**
     * Returns a future that completes when all earlier operations, on any file, are committed. It fails if leadership
     * is lost.
     */
    public CompletableFuture<Void> barrier() {
        return log.barrier();
    }

    /**
     * Invokes the callback when all earlier operations are committed or leadership is lost. Callbacks run in operation
     * order and therefore must not block.
     */
    public void barrier(LogCallback callback) {
        log.barrier(callback);
    }

    /**
     * Commits an entry that leaves the files as they are. The future completes only if no later leader had been elected
     * before this call. A {@link #barrier()} does not show that, because it writes nothing.
     */
    public CompletableFuture<Void> confirmLeadership() {
        try {
            synchronized (names) {
                delete(findOrCreate(CONFIRMATION));
            }
            return barrier();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Waits for a {@link #barrier()}. There is no timeout, because a log that stops committing entries is fenced. */
    public void sync() throws IOException {
        try {
            barrier().get();
        } catch (ExecutionException e) {
            throw new FencedException("the pending writes to the Raft log were not confirmed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a commit");
        }
    }

    /** Works like {@link #sync}, but does not wait for callbacks, so the caller may hold a lock that one of them needs. */
    public void awaitApplied() throws IOException {
        if (!log.awaitCommitted(lastEntry, LeaderFile.READ_WAIT_NANOS_MAX)) {
            throw new IOException("timed out waiting for the pending writes to the Raft log");
        }
    }

    long zeroFrom(FileId file) {
        return store.table().zeroFrom(file);
    }

    public ShardDependencies dependencies() {
        return dependencies;
    }

    /** Returns the index of the last applied log entry, which includes every write that is known to be committed. */
    public long appliedIndex() {
        return store.applied().index();
    }

    public long term() {
        return log.term();
    }

    /** Returns whether the leadership has ended, in which case all operations and reads are rejected. */
    public boolean isFenced() {
        return log.isFenced();
    }

    /** Ends the leadership. This is for callers that cannot complete a write they have started. */
    public void fence(String reason) {
        log.fence(reason);
    }

    int operationBytesMax() {
        return log.operationBytesMax();
    }

    /**
     * Appends an operation that must not be skipped. Fences the log if it has no capacity.
     *
     * @return the sequence number of the entry that contains the operation
     */
    long append(FileOperation operation, LogCallback callback) throws FencedException {
        try {
            dependencies.flush(record -> log.append(record, LeaderFile.UNHEARD));
            var entry = log.append(operation, callback);
            lastEntry = entry;
            return entry;
        } catch (BacklogFullException e) {
            log.fence("the log had no capacity for an operation on file " + operation.file() + ": " + e.getMessage());
            throw new FencedException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Appends an operation that the caller can do without, waiting only briefly for capacity.
     *
     * @return the sequence number of the entry that contains the operation
     */
    long offer(FileOperation operation, LogCallback callback, long waitNanosMax)
            throws FencedException, BacklogFullException {
        dependencies.flush(record -> log.append(record, LeaderFile.UNHEARD, waitNanosMax));
        return log.append(operation, callback, waitNanosMax);
    }

    /** Waits until the entry with the given sequence number is committed, and returns false on a timeout. */
    boolean awaitCommitted(long sequence, long waitNanosMax) throws IOException {
        return log.awaitCommitted(sequence, waitNanosMax);
    }

    /** Reads bytes that have been applied. The caller must already have waited for their commit. */
    void readApplied(LeaderFile file, long offset, ByteBuffer into) throws IOException {
        requireLeadership();
        try {
            store.read(file.id(), offset, into);
        } catch (DamageException e) {
            log.fence(e.getMessage() + "; another replica must become the leader");
            throw new IOException(e);
        } catch (IllegalArgumentException | IllegalStateException e) {
            requireLeadership();
            throw new IOException("file " + file.name() + " cannot be read: " + e.getMessage(), e);
        }
        requireLeadership();
    }

    /** Throws if the leadership has ended, because another leader's entries may then change the files. */
    private void requireLeadership() throws FencedException {
        if (log.isFenced()) {
            throw new FencedException("this node is no longer the leader in term " + log.term(), null);
        }
    }
}
