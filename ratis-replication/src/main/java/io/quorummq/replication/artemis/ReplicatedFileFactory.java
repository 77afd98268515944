/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.DeletedWhileReadException;
import io.quorummq.replication.leadership.LeaderFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.jspecify.annotations.Nullable;

/**
 * An Artemis file factory for one directory of replicated files. It has no buffer of its own, because the Raft log
 * batches the writes of many threads.
 *
 * <p>Artemis can also use a separate context for each page write ({@code supportsIndividualContext}). That option stays
 * off: the write would be added to the operations that the sender's response waits for only after the response was
 * queued, so the response would be sent before the commit.
 */
final class ReplicatedFileFactory implements SequentialFileFactory {
    private static final int WRITES_MAX = 500;

    private final FencingErrorListener errors;
    private final LeaderFiles files;
    private final String directory;
    private final File localName;
    private final WritePolicy writing;

    /** Describes how much the rest of the engine depends on a write. */
    enum WritePolicy {
        /** Skipping the write would leave a hole, so it waits for capacity for as long as this node is the leader. */
        ESSENTIAL,
        /**
         * The write holds the data of one sender. The sender is acknowledged only after a later journal record. It waits
         * for capacity too, because Artemis only logs the failure of a core client's chunk, and continues with the next.
         */
        OF_ONE_SENDER,
        /** The write is rejected if the log has no capacity. */
        OPTIONAL
    }

    /**
     * Creates a factory.
     *
     * @param local the local directory under which the files would be stored; used only in log and error messages
     */
    ReplicatedFileFactory(FencingErrorListener errors, String directory, File local, WritePolicy writing) {
        this.errors = errors;
        this.files = errors.files();
        this.directory = directory;
        this.localName = local.toPath().resolve(directory).toFile();
        this.writing = writing;
    }

    FileName name(String file) {
        return new FileName(directory + "/" + file);
    }

    Optional<LeaderFile> find(String file) {
        return files.find(name(file));
    }

    LeaderFile findOrCreate(String file) throws IOException {
        return files.findOrCreate(name(file));
    }

    /**
     * Returns whether this is the message journal, for which Artemis indicates whether a client waits for each record.
     */
    boolean isMessageJournal() {
        return directory.equals(ReplicatedStorageManager.MESSAGES);
    }

    boolean isJournal() {
        return isMessageJournal() || directory.equals(ReplicatedStorageManager.BINDINGS);
    }

    WritePolicy writing() {
        return writing;
    }

    /** Blocks until all earlier writes, to any file, are committed. */
    void sync() throws IOException {
        files.sync();
    }

    /** Returns the number of files that have any content. */
    long nonEmptyFiles() {
        return listFiles(null).stream()
                .flatMap(name -> find(name).stream())
                .filter(found -> found.length() > 0)
                .count();
    }

    /** Deletes all files. */
    void deleteAll() throws IOException {
        for (var name : files.list(directory + "/")) {
            var file = files.find(name);
            if (file.isPresent()) {
                file.get().delete();
            }
        }
    }

    @Override
    public SequentialFile createSequentialFile(String fileName) {
        return new ReplicatedFile(this, fileName);
    }

    @Override
    public List<String> listFiles(@Nullable String extension) {
        var prefix = directory + "/";
        return files.list(prefix).stream()
                .map(name -> name.value().substring(prefix.length()))
                .filter(name -> name.indexOf('/') < 0 && (extension == null || name.endsWith("." + extension)))
                .toList();
    }

    @Override
    public @Nullable IOCriticalErrorListener getCriticalErrorListener() {
        return errors;
    }

    @Override
    public boolean isSupportsCallbacks() {
        return true;
    }

    @Override
    public int getMaxIO() {
        return WRITES_MAX;
    }

    @Override
    public void onIOError(Throwable failure, @Nullable String message, @Nullable String file) {
        // Artemis reports every failure to read a page, including a page that was deleted during the read.
        if (!(failure instanceof DeletedWhileReadException)) {
            errors.onIOException(failure, message, file);
        }
    }

    void onIOError(IOException failure, String file) {
        onIOError(new ActiveMQIOErrorException(failure.getMessage(), failure), failure.getMessage(), file);
    }

    @Override
    public ByteBuffer newBuffer(int size) {
        return ByteBuffer.allocate(size);
    }

    @Override
    public ByteBuffer allocateDirectBuffer(int size) {
        return newBuffer(size);
    }

    @Override
    public void releaseDirectBuffer(ByteBuffer buffer) {}

    @Override
    public void releaseBuffer(ByteBuffer buffer) {}

    @Override
    public ByteBuffer wrapBuffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes);
    }

    @Override
    public void clearBuffer(ByteBuffer buffer) {
        for (int i = 0; i < buffer.limit(); i++) {
            buffer.put(i, (byte) 0);
        }
    }

    @Override
    public int getAlignment() {
        return 1;
    }

    @Override
    public SequentialFileFactory setAlignment(int alignment) {
        return this;
    }

    @Override
    public int calculateBlockSize(int bytes) {
        return bytes;
    }

    @Override
    public File getDirectory() {
        return localName;
    }

    /** Does nothing, because the replicated store has file names but no directories. */
    @Override
    public void createDirs() {}

    @Override
    public boolean deleteFolder() {
        return true;
    }

    @Override
    public void activateBuffer(SequentialFile file) {}

    @Override
    public void deactivateBuffer() {}

    @Override
    public void flush() {}

    @Override
    public long getBufferSize() {
        return 0;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {}

    @Override
    public SequentialFileFactory setDatasync(boolean enabled) {
        return this;
    }

    @Override
    public boolean isDatasync() {
        return true;
    }
}
