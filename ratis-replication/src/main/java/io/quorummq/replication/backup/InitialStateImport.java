/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.InitialState;
import io.quorummq.replication.store.StoreFailureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Imports the files of another broker as the initial state of a new cluster. The files are read twice, and once more
 * for each additional node. Any change to them in the meantime is detected.
 */
public final class InitialStateImport implements AutoCloseable {
    private final InitialState state;
    private final CurrentSourceFile open = new CurrentSourceFile();

    /**
     * Reads the files and computes their checksums.
     *
     * @param files the source paths, keyed by the names that the files get in the replicated store
     */
    public InitialStateImport(SortedMap<String, Path> files) throws IOException {
        var contents = new TreeMap<FileName, InitialState.Content>();
        files.forEach((name, path) -> contents.put(new FileName(name), new SourceFileContent(path)));
        state = new InitialState(contents);
    }

    /** Returns a hash of the files. All nodes that form a cluster must start with the same hash. */
    public String hash() {
        return state.hash();
    }

    /**
     * Copies all files into a new store.
     *
     * @param files the directory in which the new node will open its store; must be absent or empty
     * @throws IOException if a file changed or cannot be read, or the copy cannot be written; the partial copy is
     *     removed
     */
    public void copyInto(Path files) throws IOException {
        try {
            Restore.copy(files, state.manifest(), state::read);
        } catch (StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        open.close();
    }

    private final class SourceFileContent implements InitialState.Content {
        private final Path path;

        SourceFileContent(Path path) {
            this.path = path;
        }

        @Override
        public long length() throws IOException {
            return Files.size(path);
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            var channel = open.at(path);
            var start = into.position();
            while (into.hasRemaining()) {
                if (channel.read(into, offset + into.position() - start) < 0) {
                    throw new IOException(path + " was truncated while it was being read"
                            + " for the import; make sure that the old broker is stopped, then import again");
                }
            }
        }
    }

    /** Keeps only the file that is currently being read open, because there may be more files than file descriptors. */
    private static final class CurrentSourceFile implements AutoCloseable {
        private @Nullable Path path;
        private @Nullable FileChannel channel;

        FileChannel at(Path wanted) throws IOException {
            var open = channel;
            if (open == null || !wanted.equals(path)) {
                close();
                open = FileChannel.open(wanted);
                channel = open;
                path = wanted;
            }
            return open;
        }

        @Override
        public void close() throws IOException {
            if (channel != null) {
                channel.close();
                channel = null;
            }
        }
    }
}
